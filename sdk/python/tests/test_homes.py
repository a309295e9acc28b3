"""An insurer reads a record on a home channel that it does not hold, without naming the channel."""

import json
import os
import subprocess
import tempfile
import unittest
from pathlib import Path
from typing import Any

from carecord import CarecordError, connect

TOPOLOGY = Path(__file__).resolve().parents[3] / "network/topologies/demo-homes.toml"


class HomeChannels(unittest.TestCase):
    def carecord(self, line: str, *more: Path) -> Any:
        command = [os.environ["CARECORD_BIN"], *line.split(), *more, "--dir", "network", "-o", "json"]
        done = subprocess.run(command, cwd=self.folder, capture_output=True, text=True, check=False)
        self.assertEqual(done.returncode, 0, done.stderr)
        return json.loads(done.stdout)

    def test_a_record_opens_until_its_grant_is_revoked(self) -> None:
        self.folder = Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.addCleanup(self.carecord, "network down")
        self.carecord("network up --detach --timeout 300 --topology", TOPOLOGY)
        alice = self.carecord("identity register alice")["subject"]
        self.assertIn("-home-", str(self.carecord(f"tx evaluate --as alice health homes:ChannelOf {alice}")))
        self.carecord("identity register insurer-clerk")
        self.carecord("claim plan --hospital HospitalA --currency USD --out plan.json --as insurer-clerk")
        (self.folder / "note.txt").write_bytes(b"discharge letter")
        record = self.carecord("record add note.txt --as alice")["record"]["id"]
        grant = self.carecord(f"consent grant --to insurer-clerk --record {record} --no-circle --as alice")["grant"]["id"]

        insurer = connect(self.folder / "network", "insurer-clerk", [self.folder / "plan.json"])
        (listed,) = insurer.records.list()
        self.assertEqual(insurer.records.open(listed), b"discharge letter")
        self.carecord(f"consent revoke {grant} --as alice")
        with self.assertRaises(CarecordError) as refused:
            insurer.records.open(listed)
        self.assertEqual(refused.exception.code, "CR-VLT-031")
