"""A small claims system that uses only the code generated from insurer.proto.

    python -m grpc_tools.protoc -I . --python_out . --grpc_python_out . insurer.proto
    python adjudicator.py 127.0.0.1:8490 TOKEN_FILE members MEMBERS.csv
    python adjudicator.py 127.0.0.1:8490 TOKEN_FILE decide
    python adjudicator.py 127.0.0.1:8490 TOKEN_FILE pay RUN BANK_DIRECTORY

It keeps no state, so several copies can run at once, and each can be killed at any moment. It prints each step before it takes it.
"""

import csv
import sys
import time
import uuid
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import grpc
import insurer_pb2 as api
import insurer_pb2_grpc

CPT = "http://www.ama-assn.org/go/cpt|"
# The most that is allowed for one unit, in cents. Other services are not covered.
FEES = {CPT + "99213": 12_000, CPT + "99214": 18_000, CPT + "70551": 90_000}
COPAY = 2_500
TRIES = 30


class Insurer:
    """The service, with the token and with retries."""

    def __init__(self, address: str, token_file: str) -> None:
        self.stub = insurer_pb2_grpc.InsurerStub(grpc.insecure_channel(address))
        self.headers = [("authorization", f"Bearer {Path(token_file).read_text().strip()}")]

    def call(self, method: str, **fields: Any) -> Any:
        request = getattr(api, f"{method}Request")(**fields)
        tries_left = TRIES
        while True:
            print(method, flush=True)
            try:
                return getattr(self.stub, method)(request, metadata=self.headers, timeout=120)
            except grpc.RpcError as error:
                tries_left -= 1
                if error.code() != grpc.StatusCode.UNAVAILABLE or not tries_left:
                    raise
                time.sleep(0.5)

    def pages(self, method: str, **fields: Any) -> Iterator[Any]:
        page = self.call(method, **fields)
        yield page
        while page.next_page_token:
            page = self.call(method, page_token=page.next_page_token, **fields)
            yield page


def usd(cents: int) -> Any:
    return api.Money(minor_units=cents, currency="USD")


def set_members(insurer: Insurer, file: str) -> None:
    """The file has one row for each period of cover."""
    members: dict[str, Any] = {}
    benefits = api.Benefits(services=[api.ServiceBenefit(name="Office visit", copay=usd(COPAY))])
    for row in csv.DictReader(Path(file).read_text().splitlines()):
        member = members.setdefault(row["id"], api.Member(member_id=row["id"], birth_date=row["born"], benefits=benefits))
        member.periods.add(first_day=row["from"], last_day=row["until"])
    for member in members.values():
        insurer.call("SetMember", idempotency_key=str(uuid.uuid4()), member=member)


def decide_line(line: Any, first_insurer_paid: int) -> Any:
    charge = line.charge.minor_units
    fee = next((FEES[code] for code in line.codes if code in FEES), None)
    if fee is None:
        paid, parts, remarks = 0, [("OA", "23", first_insurer_paid), ("PR", "96", charge - first_insurer_paid)], ["N130"]
    else:
        left = max(0, min(charge, fee * line.units) - first_insurer_paid)
        copay = min(COPAY, left)
        paid, remarks = left - copay, []
        parts = [("CO", "45", charge - first_insurer_paid - left), ("OA", "23", first_insurer_paid), ("PR", "3", copay)]
    adjustments = [api.Adjustment(group=group, reason_code=code, amount=usd(cents)) for group, code, cents in parts if cents]
    return api.LineDecision(paid=usd(paid), adjustments=adjustments, remark_codes=remarks)


def decide_claim(insurer: Insurer, claim_id: str) -> None:
    claim = insurer.call("GetClaim", claim_id=claim_id)
    if not claim.summary.waiting:
        return
    same = {"claim_id": claim_id, "revision": claim.summary.revision}
    # Each worker makes the same key for the same revision, so a second one gets a replay.
    key = f"{claim_id}/{claim.summary.revision}"
    if claim.codes_withheld:
        insurer.call("ChangeClaim", idempotency_key=f"pend {key}", change="PEND", reason="We need your consent.", **same)
        return
    rest = claim.other_payer_paid.minor_units
    lines = []
    for line in claim.lines:
        share = line.other_payer_paid.minor_units if line.HasField("other_payer_paid") else min(rest, line.charge.minor_units)
        lines.append(decide_line(line, share))
        rest -= share
    insurer.call("DecideClaim", idempotency_key=key, lines=lines, **same)


def decide(insurer: Insurer) -> None:
    for page in insurer.pages("ListAuthorisations"):
        for request in page.authorisations:
            answer = "APPROVE" if request.service in FEES else "DENY"
            insurer.call("AnswerAuthorisation", idempotency_key=request.id, authorisation_id=request.id, answer=answer)
    waiting = [claim for page in insurer.pages("ListClaims", waiting=True) for claim in page.claims]
    for claim in sorted(waiting, key=lambda claim: str(claim.received_at)):
        decide_claim(insurer, claim.id)


def transfer(bank: Path, payment: Any) -> None:
    """A directory stands in for the bank. Like a bank, it takes each reference once."""
    print("Transfer", flush=True)
    order = bank / f".{uuid.uuid4()}"
    order.write_text(f"{payment.amount.minor_units} {payment.amount.currency} {payment.hospital}\n")
    order.replace(bank / payment.reference)


def pay(insurer: Insurer, run: str, bank: str) -> None:
    try:
        for unpaid in insurer.call("RecordPayments", idempotency_key=run).unpaid:
            print(f"not paid: {unpaid.item}: {unpaid.error.message}", file=sys.stderr)
    finally:
        # A hospital that is away must not hold up the others' money.
        send_payments(insurer, bank)


def send_payments(insurer: Insurer, bank: str) -> None:
    for page in insurer.pages("ListPayments", unsent=True):
        for payment in page.payments:
            transfer(Path(bank), payment)
            insurer.call("MarkPaymentSent", idempotency_key=f"sent {payment.id}", payment_id=payment.id)


if __name__ == "__main__":
    address, token_file, *command = sys.argv[1:]
    match command:
        case ["members", file]:
            set_members(Insurer(address, token_file), file)
        case ["decide"]:
            decide(Insurer(address, token_file))
        case ["pay", run, bank]:
            pay(Insurer(address, token_file), run, bank)
        case _:
            sys.exit(__doc__)
