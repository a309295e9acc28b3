"""A small network for a program's tests."""

import json
from collections.abc import Iterator
from contextlib import contextmanager
from typing import TypedDict, cast

from . import _native
from .error import natively


class SampleNetwork(TypedDict):
    """What `connect` takes."""

    network: str
    user: str
    plans: list[str]


@contextmanager
def start_network() -> Iterator[SampleNetwork]:
    """A hospital, an insurer, a plan and claims that wait, by the program that CARECORD_BIN names, or `carecord`."""
    with natively():
        sample = _native.Sample()
    try:
        yield cast(SampleNetwork, json.loads(sample.options()))
    finally:
        sample.stop()
