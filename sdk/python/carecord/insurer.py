"""A clerk at work. Every call may be repeated, by this program or another: the ledger decides and pays each claim once."""

import json
from collections.abc import Iterable
from datetime import timedelta
from os import PathLike
from typing import Any, NotRequired, Protocol, Self, TypedDict, cast

from . import _native
from ._calls import Batch, _Calls
from .error import natively
from .members import Members
from .model import (
    Claim,
    ClaimExplanation,
    ClaimFilter,
    Outcome,
    Overpayment,
    Record,
    Remittance,
    RemittanceAdvice,
    RemittanceDetails,
)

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


Bill = TypedDict(
    "Bill",
    {
        "from": int,
        "until": int,
        "lines": list[BillLine],
        "services": NotRequired[list[dict[str, Any]]],
        "asSent": NotRequired[dict[str, Any] | None],
    },
)
"""What was done from its first day to its last, in days since 1970.

`services` has the modifiers and diagnoses, and `asSent` the hospital's own claim, unless its client is older than 0.5.0.
"""


class Event(TypedDict):
    """What a valid transaction has announced."""

    name: str
    payload: dict[str, Any]
    channel: str
    block: int
    txId: str


class Claims(_Calls):
    """The claims on the plans."""

    def list(self, filter: ClaimFilter | None = None) -> ClaimList:
        """Those that a filter takes, the oldest first."""
        return cast(ClaimList, self._call({"list": filter or {}}))

    def get(self, id: str) -> Claim | None:
        """The one that an event names; none if it is on another plan."""
        return cast(Claim | None, self._call({"get": id}))

    def waiting(self) -> ClaimList:
        """The claims to decide, in the order of receipt. It first reopens claims whose coverage has changed."""
        return cast(ClaimList, self._call("waiting"))

    def unpaid(self) -> ClaimList:
        """The decided claims that are not settled, including overpaid ones. One with flags is paid once it is cleared."""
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

    def decide_all(self) -> Batch[ClaimExplanation]:
        """Decides all waiting claims in the order of receipt."""
        return cast(Batch[ClaimExplanation], self._batch("decide_all"))

    def preview(self, claim: Claim) -> ClaimExplanation:
        """Like `propose`, with the dates and exact reasons of each line."""
        return cast(ClaimExplanation, self._call({"preview": claim}))

    def explanation(self, claim: Claim) -> ClaimExplanation:
        """A claim's state, amounts, reasons, payments and history."""
        return cast(ClaimExplanation, self._call({"explanation": claim}))

    def deny(self, claim: Claim, reason: str, *, member_pays: bool = False) -> Claim:
        """Denies a claim. The provider bears the charge, unless `member_pays`."""
        return cast(Claim, self._call({"deny": [claim, reason, member_pays]}))

    def release(self, claim: Claim, reason: str) -> Claim:
        """Lets a held claim be decided by the plan's rules as they are."""
        return cast(Claim, self._call({"release": [claim, reason]}))

    def pend(self, claim: Claim, reason: str) -> Claim:
        """Puts a claim on hold until it is reopened."""
        return cast(Claim, self._call({"pend": [claim, reason]}))

    def reopen(self, claim: Claim, reason: str) -> Claim:
        """Makes a claim wait for a new decision."""
        return cast(Claim, self._call({"reopen": [claim, reason]}))

    def void(self, claim: Claim, reason: str) -> Claim:
        """Cancels a claim. What was paid for it becomes an overpayment."""
        return cast(Claim, self._call({"void": [claim, reason]}))

    def clear(self, claim: Claim) -> Claim:
        """Lets it be paid although it has flags."""
        return cast(Claim, self._call({"clear": claim}))


class Payments(_Calls):
    """What is paid for claims."""

    def pay(self, claims: Iterable[Claim], *, idempotency_key: str, reference: str | None = None) -> Batch[RemittanceDetails]:
        """Pays what is due, less overpayments. With the same key and claims it returns the same payments again."""
        return cast(Batch[RemittanceDetails], self._batch({"pay": [list(claims), idempotency_key, reference]}))

    def advice(self, id: str) -> RemittanceAdvice:
        """A remittance with the provider's number and the amount of each claim."""
        return cast(RemittanceAdvice, self._call({"advice": id}))

    def overpayments(self) -> list[Overpayment]:
        """What payees still owe after the remittances so far."""
        return cast(list[Overpayment], self._call("overpayments"))

    def remit(self, claims: Iterable[Claim], *, idempotency_key: str) -> list[Remittance]:
        """Like `pay` without a bank reference. It pays all that it can, and then raises the first failure."""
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


class Insurer(_Calls):
    """What `connect` gives. A call blocks its own thread only."""

    def __init__(self, native: _native.Insurer) -> None:
        super().__init__(native)
        self.members = Members(native)
        self.claims, self.payments, self.records = Claims(native), Payments(native), Records(native)

    def take_warnings(self) -> list[str]:
        """Remarks on the calls since the last time, such as a claim that was reopened under another plan."""
        return cast(list[str], self._call("take_warnings"))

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
