"""Calls of the native module, with JSON in and out."""

import json
from typing import Any, Generic, TypedDict, TypeVar

from . import _native
from .error import CarecordError, natively

T = TypeVar("T")


class Failed(TypedDict):
    """An item that was not completed: a claim's id, or the member or channel that failed as a whole."""

    item: str
    error: CarecordError


class Batch(TypedDict, Generic[T]):
    """What became of each item. `held` items wait for another step, such as the release of a flagged claim."""

    done: list[T]
    failed: list[Failed]
    held: list[Failed]


class _Calls:
    def __init__(self, native: _native.Insurer) -> None:
        self._native = native

    def _call(self, call: object) -> object:
        with natively():
            return json.loads(self._native.call(json.dumps(call)))

    def _batch(self, call: object) -> object:
        batch: Any = self._call(call)
        for item in batch["failed"] + batch["held"]:
            item["error"] = CarecordError(json.dumps(item["error"]))
        return batch
