"""An insurer's day: python day.py NETWORK CLERK PLAN. It can be killed at any point, and started again."""

import json
import sys

from carecord import CarecordError, connect

network, clerk, plan = sys.argv[1:]
insurer = connect(network, clerk, [plan])
claims = insurer.claims


def settle() -> None:
    due = []
    for claim in claims.unpaid() + claims.waiting():
        try:
            if claims.propose(claim)["totals"]["insurer"] > 100_000_000:
                print(f"{claim['id']} needs a manual review", file=sys.stderr)
                continue
            print(json.dumps(claims.decide(claim)), flush=True)
            # This insurer also pays flagged claims, such as visits that the patient has not signed for.
            due.append(claims.clear(claim))
        except CarecordError as error:
            print(f"{claim['id']} failed: {error}", file=sys.stderr)
    paid = insurer.payments.pay(due, idempotency_key="the day's")
    for payment in paid["done"]:
        print(f"paid {payment['remittance']['total']}", file=sys.stderr)
    for failed in paid["failed"]:
        print(f"{failed['item']} is not paid: {failed['error']}", file=sys.stderr)


events = insurer.events(["ClaimChanged"], checkpoint="checkpoint.json")
settle()
for event in events:
    claim = claims.get(event["payload"]["claim"])
    if claim and claim["status"] != "adjudicated":
        settle()
