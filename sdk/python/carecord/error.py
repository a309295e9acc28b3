"""The one error of this package."""

import json
from collections.abc import Iterator
from contextlib import contextmanager

from . import _native


class CarecordError(Exception):
    """Why a call did not do what was asked."""

    code: str
    """Stable; `carecord explain CODE` tells more."""
    message: str
    pointer: str | None
    """Where in the input, as a JSON pointer."""
    hint: str
    retryable: bool
    """Whether the same call may succeed later."""
    tx_id: str | None

    def __init__(self, told: str) -> None:
        super().__init__(told)
        said = json.loads(told)
        self.code, self.message, self.pointer = said["code"], said["message"], said["pointer"]
        self.hint, self.retryable, self.tx_id = said["hint"], said["retryable"], said["txId"]

    def __str__(self) -> str:
        return f"{self.code}: {self.message} (hint: {self.hint})"


@contextmanager
def natively() -> Iterator[None]:
    """Around each call of the native module."""
    try:
        yield
    except _native.Failure as failure:
        raise CarecordError(str(failure)) from None
