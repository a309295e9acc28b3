"""A clerk at work. Every call may be repeated, by this program or another: the ledger decides and pays each claim once."""

import json
from collections.abc import Iterable
from datetime import timedelta
from os import PathLike
from typing import Any, Protocol, Self, TypedDict, cast

from . import _native
from .error import natively
from .model import Claim, ClaimFilter, Outcome, Record, Remittance

Path = str | PathLike[str]
ClaimList = list[Claim]
RecordList = list[Record]


class Keys(Protocol):
    """All that is asked of a clerk's two private keys, so that an HSM or a key service can hold them."""

    def sign(self, digest: bytes) -> bytes:
        """Signs a SHA-256 digest with the certificate's ECDSA key: DER, or the two numbers side by side."""

    def agree(self, public: bytes) -> bytes:
        """X25519 of the encryption key and another's public key."""


class BillLine(TypedDict):
    """A service as `system|code`, with its charge in minor units."""

    code: str
    charge: int
    units: int


Bill = TypedDict("Bill", {"from": int, "until": int, "lines": list[BillLine]})
"""What was done from its first day to its last, in days since 1970."""


class Event(TypedDict):
    """What a valid transaction has announced."""

    name: str
    payload: dict[str, Any]
    channel: str
    block: int
    txId: str


class _Calls:
    def __init__(self, native: _native.Insurer) -> None:
        self._native = native

    def _call(self, call: object) -> object:
        with natively():
            return json.loads(self._native.call(json.dumps(call)))


class Claims(_Calls):
    """The claims on the plans."""

    def list(self, filter: ClaimFilter | None = None) -> ClaimList:
        """Those that a filter takes, the oldest first."""
        return cast(ClaimList, self._call({"list": filter or {}}))

    def get(self, id: str) -> Claim | None:
        """The one that an event names; none if it is on another plan."""
        return cast(Claim | None, self._call({"get": id}))

    def waiting(self) -> ClaimList:
        """Those that are to be decided."""
        return cast(ClaimList, self._call("waiting"))

    def unpaid(self) -> ClaimList:
        """Those that are decided and not paid; one with flags is paid once it is cleared."""
        return cast(ClaimList, self._call("unpaid"))

    def open(self, claim: Claim) -> Bill:
        """Opens the sealed claim, which stands in its patient's trail."""
        return cast(Bill, self._call({"open": claim}))

    def propose(self, claim: Claim) -> Outcome:
        """Who pays what, as it is decided or would be now; no decision is sent."""
        return cast(Outcome, self._call({"propose": claim}))

    def decide(self, claim: Claim) -> Outcome:
        """Decides it, or answers what is decided."""
        return cast(Outcome, self._call({"decide": claim}))

    def clear(self, claim: Claim) -> Claim:
        """Lets it be paid although it has flags."""
        return cast(Claim, self._call({"clear": claim}))


class Payments(_Calls):
    """What is paid for claims."""

    def remit(self, claims: Iterable[Claim], *, idempotency_key: str) -> list[Remittance]:
        """Pays what is due, each practitioner's together. With the same key and claims it answers the same again."""
        return cast(list[Remittance], self._call({"remit": [list(claims), idempotency_key]}))


class Records(_Calls):
    """The records that patients let the clerk read."""

    def list(self) -> RecordList:
        """All of them; no trail tells of it."""
        return cast(RecordList, self._call("records"))

    def open(self, record: Record) -> bytes:
        """What one holds; the access is on the ledger, permitted or not."""
        with natively():
            return self._native.open_record(json.dumps(record))


class Events:
    """An event counts as dealt with when the next is asked for: one whose program died first comes again."""

    def __init__(self, native: _native.Events) -> None:
        self._native = native

    def __iter__(self) -> Self:
        return self

    def __next__(self) -> Event:
        with natively():
            return cast(Event, json.loads(self._native.next()))

    def save(self) -> None:
        """Notes that the last event is dealt with, as before a program leaves its loop."""
        with natively():
            self._native.save()


class Insurer:
    """What `connect` gives. A call blocks its own thread only."""

    def __init__(self, native: _native.Insurer) -> None:
        self._native = native
        self.claims, self.payments, self.records = Claims(native), Payments(native), Records(native)

    def events(self, names: Iterable[str] = (), *, checkpoint: Path | None = None) -> Events:
        """Those of these names, or all: from now on, or from where a checkpoint says, which at first is the chain's start."""
        with natively():
            return Events(self._native.events([names] if isinstance(names, str) else list(names), checkpoint))


def connect(
    network: Path,
    user: str,
    plans: Iterable[Path],
    *,
    keys: Keys | None = None,
    channel: str | None = None,
    patience: timedelta = timedelta(seconds=30),
) -> Insurer:
    """Connects as a clerk of a network's folder, for the plans in these files; a call tries again for `patience`."""
    with natively():
        files = [plans] if isinstance(plans, str) else list(plans)
        return Insurer(_native.Insurer((network, channel), user, [*files], keys, patience))
