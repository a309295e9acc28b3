"""The package against a real network."""

import json
import re
import subprocess
import sys
import unittest
from pathlib import Path

from carecord import CarecordError, connect, start_network
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec, utils, x25519


class Device:
    """Takes a user's keys out of the folder."""

    def __init__(self, network, name):
        (user,) = [it for it in json.loads(Path(network, "network.json").read_text())["users"] if it["name"] == name]
        signing, agreeing = Path(user["key_file"]), Path(user["certificate_file"]).parents[2] / "carecord/encryption.key"
        self.signing = serialization.load_pem_private_key(signing.read_bytes(), None)
        self.agreeing = x25519.X25519PrivateKey.from_private_bytes(agreeing.read_bytes())
        signing.unlink()
        agreeing.unlink()

    def sign(self, digest):
        return self.signing.sign(digest, ec.ECDSA(utils.Prehashed(hashes.SHA256())))

    def agree(self, public):
        return self.agreeing.exchange(x25519.X25519PublicKey.from_public_bytes(public))


class AnInsurer(unittest.TestCase):
    def test_keys_in_a_device_decide_and_pay_each_claim_once(self):
        with start_network() as sample:
            insurer = connect(**sample, keys=Device(sample["network"], sample["user"]))
            claims = insurer.claims.waiting()
            proposed = [insurer.claims.propose(it)["totals"] for it in claims]
            self.assertEqual(insurer.claims.waiting(), claims)
            self.assertEqual([insurer.claims.decide(it)["totals"] for it in claims], proposed)
            due = [insurer.claims.clear(it) for it in insurer.claims.unpaid()]
            paid = insurer.payments.remit(due, idempotency_key="one")
            self.assertEqual([it["total"] for it in paid], ["44300"])
            self.assertEqual(insurer.payments.remit(due, idempotency_key="one"), paid)
            self.assertEqual(insurer.payments.remit(due, idempotency_key="two"), [])
            self.assertIn(b"snomed", insurer.records.open(insurer.records.list()[0]))

    def test_an_event_comes_again_unless_it_was_dealt_with(self):
        with start_network() as sample:
            insurer, checkpoint = connect(**sample), Path(sample["network"], "checkpoint")
            events = insurer.events(["ClaimChanged"], checkpoint=checkpoint)
            first, second = next(events), next(events)
            self.assertEqual(first["payload"]["insurer"], "InsurerMSP")
            self.assertEqual(next(insurer.events("ClaimChanged", checkpoint=checkpoint)), second)

    def test_a_refusal_has_a_code_and_a_hint(self):
        with start_network() as sample, self.assertRaises(CarecordError) as raised:
            insurer = connect(**sample)
            insurer.claims.open({**insurer.claims.waiting()[0], "id": "0" * 32})
        self.assertEqual((raised.exception.code, raised.exception.retryable), ("CR-CC-030", False))
        self.assertTrue(raised.exception.hint)

    def test_the_example_of_the_readme_runs(self):
        (example,) = re.findall(r"```python\n(.*?)```", Path(__file__).parents[1].joinpath("README.md").read_text(), re.DOTALL)
        self.assertIn("'insurer': 38400", subprocess.check_output([sys.executable, "-c", example], text=True))
