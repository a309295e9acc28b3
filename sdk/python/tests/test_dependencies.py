"""What the wheel is built from."""

import subprocess
import unittest
from pathlib import Path

TERMINAL = {"anstream", "anstyle", "clap", "comfy-table", "console", "indicatif", "nu-ansi-term", "terminal_size"}


def dependencies(package: str) -> set[str]:
    command = ["cargo", "tree", "--offline", "--edges", "normal", "--prefix", "none", "--package", package]
    tree = subprocess.check_output(command, cwd=Path(__file__).parent, text=True)
    return {line.split()[0] for line in tree.splitlines()}


class TheWheel(unittest.TestCase):
    def test_it_has_no_terminal_library(self) -> None:
        self.assertIn("clap", dependencies("carecord-client"))
        self.assertEqual(dependencies("carecord-python") & TERMINAL, set())
