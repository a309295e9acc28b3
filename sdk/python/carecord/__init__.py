"""Carecord for an insurer's back office: the same calls as in JavaScript and Rust."""

from ._calls import Batch, Failed
from .error import CarecordError
from .insurer import Bill, BillLine, Claims, Event, Events, Insurer, Keys, Payments, Records, connect
from .members import CoverChanged, Members
from .sample import SampleNetwork, start_network

__all__ = [
    "Batch",
    "Bill",
    "BillLine",
    "CarecordError",
    "Claims",
    "CoverChanged",
    "Event",
    "Events",
    "Failed",
    "Insurer",
    "Keys",
    "Members",
    "Payments",
    "Records",
    "SampleNetwork",
    "connect",
    "start_network",
]
