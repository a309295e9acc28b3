"""Carecord for an insurer's back office: the same calls as in JavaScript and Rust."""

from .error import CarecordError
from .insurer import Bill, BillLine, Claims, Event, Events, Insurer, Keys, Payments, Records, connect
from .sample import SampleNetwork, start_network

__all__ = [
    "Bill",
    "BillLine",
    "CarecordError",
    "Claims",
    "Event",
    "Events",
    "Insurer",
    "Keys",
    "Payments",
    "Records",
    "SampleNetwork",
    "connect",
    "start_network",
]
