"""The comparison behind `make compat` reports each kind of break, and accepts additions."""

import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

SCRIPT = Path(__file__).parents[1] / "scripts" / "compat.py"
RELEASED = """
__all__ = ["Client", "connect"]
Claim = TypedDict("Claim", {"id": str})
class Client:
    def __init__(self):
        self.claims = self._cache = []
    def close(self): ...
def connect(folder, user, *, timeout=1): ...
"""


def compare(current):
    with tempfile.TemporaryDirectory() as old, tempfile.TemporaryDirectory() as new:
        Path(old, "__init__.py").write_text(RELEASED)
        Path(new, "__init__.py").write_text(current)
        ran = subprocess.run([sys.executable, SCRIPT, old, new], capture_output=True, text=True, check=False)
        return ran.returncode, ran.stdout


class Compat(unittest.TestCase):
    def test_additions_and_private_changes_are_compatible(self):
        current = RELEASED.replace("_cache", "_memo").replace("user, *", "user, keys=None, *") + "LIMIT = 1"
        self.assertEqual(compare(current), (0, ""))

    def test_each_kind_of_break_is_reported(self):
        for old, new, reported in [
            ('"Client", ', "", "__all__['Client'] is missing"),
            ('"id"', '"key"', "Claim['id'] is missing"),
            ("self.claims", "self.bills", "Client.claims is missing"),
            ("def close", "def end", "Client.close is missing"),
            ("folder, user", "user, folder", "connect no longer accepts"),
            ("timeout=1", "patience=1", "connect no longer accepts"),
            ("timeout=1", "timeout", "connect no longer accepts"),
            ("user, *", "user, keys, *", "connect no longer accepts"),
        ]:
            with self.subTest(new):
                code, output = compare(RELEASED.replace(old, new))
                self.assertEqual((code, len(output.splitlines())), (1, 1))
                self.assertIn(reported, output)
