"""What follows a first decision. The sample plan pays 1,000, 38,400 and 4,900 cents for its three claims."""

import json
import os
import subprocess
import sys
import threading
import unittest
from datetime import UTC, datetime
from pathlib import Path

from carecord import CarecordError, connect, start_network


class AfterTheFirstDecision(unittest.TestCase):
    def setUp(self) -> None:
        self.sample = self.enterContext(start_network())
        self.insurer = connect(**self.sample)

    def command(self, *args: str) -> str:
        command = [os.environ["CARECORD_BIN"], *args, "--dir", self.sample["network"], "--output", "json", "--quiet"]
        return subprocess.check_output(command, text=True)

    def test_a_void_is_offset_and_a_termination_recovers_the_rest(self) -> None:
        claims, payments, members = self.insurer.claims, self.insurer.payments, self.insurer.members
        small, large, medium = claims.waiting()
        self.assertEqual(claims.pend(medium, "needs a report"), claims.pend(medium, "needs a report"))
        self.assertRaises(CarecordError, claims.decide, medium)
        self.assertEqual([it["totals"]["insurer"] for it in claims.decide_all()["done"]], [1000, 38400])

        first = payments.pay([claims.clear(small), large, medium, {**small, "id": "0" * 32}], idempotency_key="1")
        self.assertEqual([it["remittance"]["total"] for it in first["done"]], ["1000"])
        self.assertCountEqual([it["item"] for it in first["held"]], [large["id"], medium["id"]])
        self.assertEqual([it["error"].code for it in first["failed"]], ["CR-CC-030"])

        claims.void(small, "billed in error")
        (second,) = payments.remit([claims.clear(large)], idempotency_key="2")
        lines = {it["number"]: it["amount"] for it in payments.advice(second["id"])["lines"]}
        self.assertEqual((second["total"], lines), ("37400", {"185349003": -1000, "73761001": 38400}))

        claims.reopen(medium, "")
        self.assertEqual(claims.preview(medium)["totals"]["insurer"], 4900)
        claims.deny(medium, "no report", member_pays=True)
        denied = claims.explanation(medium)
        self.assertEqual((denied["reason"], denied["totals"]["patient"]), ("no report", 6125))
        for without_plan_file in ["doctor-a", "alice"]:
            shown = json.loads(self.command("claim", "show", "430193006", "--as", without_plan_file))
            self.assertEqual(shown["explanation"]["totals"], denied["totals"])

        member, day = large["patient"], denied["lines"][0]["from"]
        self.assertRaises(CarecordError, members.enrol, member, day, day + 500)
        members.renew(member, day + 500)
        self.assertTrue(members.eligibility(member, day + 500)["covered"])
        self.assertEqual(members.terminate(member, day - 1), [member])
        self.assertEqual([claims.decide(it)["totals"]["insurer"] for it in claims.waiting()], [0])
        payments.remit(claims.unpaid(), idempotency_key="3")
        self.assertEqual([it["amount"] for it in payments.overpayments()], [38400])

    def test_a_claim_arrives_whole_and_is_paid_in_its_own_currency(self) -> None:
        plan, file = (str(Path(self.sample["network"]) / name) for name in ["swiss.json", "claim.json"])
        clerk = ["--as", self.sample["user"]]
        self.command("claim", "plan", "--hospital", "HospitalA", "--currency", "CHF", "--out", plan, *clerk)
        self.command("identity", "register", "ursula", "--organisation", "HospitalA", "--role", "patient")
        self.command("claim", "enroll", "ursula", "--back", "1", "--plan", plan, *clerk)
        self.command("consent", "grant", "--to", "Insurer", "--purpose", "HPAYMT", "--as", "ursula")
        service = {"coding": [{"system": "s", "code": "a"}]}
        item = {"productOrService": service, "servicedDate": f"{datetime.now(UTC).date()}", "net": {"value": 9}}
        sent = {"resourceType": "Claim", "id": "1", "provider": {"display": "Spital"}, "item": [item]}
        Path(file).write_text(json.dumps(sent))
        self.command("claim", "submit", file, "--patient", "ursula", "--plan", plan, "--as", "doctor-a")

        insurer = connect(self.sample["network"], self.sample["user"], [plan])
        (claim,) = insurer.claims.waiting()
        self.assertEqual(insurer.claims.open(claim)["asSent"], {"format": "fhir", "claim": sent, "referenced": {}})
        insurer.claims.decide(claim)
        (paid,) = insurer.payments.pay([insurer.claims.clear(claim)], idempotency_key="1", reference="R1")["done"]
        advised = insurer.payments.advice(paid["remittance"]["id"])["details"]
        self.assertEqual([details["remittance"]["currency"] for details in [paid, advised]], ["CHF", "CHF"])

    def test_the_example_goes_on_after_a_claim_fails(self) -> None:
        network, plan = Path(self.sample["network"]), str(self.sample["plans"][0])
        # With a wrong key in the plan file, every claim fails, and the worker must still report all three.
        wrong, text = network / "wrong.json", Path(plan).read_text()
        wrong.write_text(text.replace(json.loads(text)["tagKey"], "0" * 64))
        self.assertEqual([it.split()[1] for it in self.example(str(wrong), lines=3)], ["failed:"] * 3)
        self.command("consent", "revoke", "--as", "alice")
        self.assertEqual(self.example(plan, lines=1), ["paid 44300\n"])

    def example(self, plan: str, lines: int) -> list[str]:
        """The first lines that the example worker writes to standard error."""
        network = self.sample["network"]
        command = [sys.executable, Path(__file__).parents[1] / "examples/day.py", network, self.sample["user"], plan]
        with subprocess.Popen(command, cwd=network, stdout=subprocess.DEVNULL, stderr=subprocess.PIPE, text=True) as worker:
            watchdog = threading.Timer(300, worker.kill)
            watchdog.start()
            said = [worker.stderr.readline() for _ in range(lines)]
            watchdog.cancel()
            worker.kill()
        return said
