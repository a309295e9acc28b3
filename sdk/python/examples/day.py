"""An insurer's day: python day.py NETWORK CLERK PLAN. It can be killed at any point, and started again."""

import json
import sys

from carecord import connect
from carecord.model import Claim

network, clerk, plan = sys.argv[1:]
insurer = connect(network, clerk, [plan])
claims = insurer.claims


def settle(some: list[Claim]) -> None:
    due = []
    for claim in some:
        bill = claims.open(claim)
        if claims.propose(claim)["totals"]["insurer"] > 100_000_000:
            print(f"{claim['id']} with {len(bill['lines'])} lines waits for a person", file=sys.stderr)
            continue
        print(json.dumps(claims.decide(claim)), flush=True)
        # A flag says that the patient has not signed for the visit, say. This insurer pays all the same.
        due.append(claims.clear(claim))
    for payment in insurer.payments.remit(due, idempotency_key="the day's"):
        print(f"paid {payment['total']}", file=sys.stderr)


events = insurer.events(["ClaimChanged"], checkpoint="checkpoint.json")
settle(claims.unpaid() + claims.waiting())
for event in events:
    claim = claims.get(event["payload"]["claim"])
    if claim and claim["status"] != "adjudicated":
        settle([claim])
