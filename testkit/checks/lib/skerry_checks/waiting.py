"""Waits for conditions."""

import time
from collections.abc import Callable
from typing import TypeVar

T = TypeVar("T")

DEFAULT_SECONDS = 120.0
POLL_SECONDS = 0.1


class Failure(Exception):
    """A command failed or a deadline passed. The message is meant for the user."""


def wait_for(
    description: str,
    probe: Callable[[], T | None],
    *,
    seconds: float = DEFAULT_SECONDS,
    retry_on: tuple[type[Exception], ...] = (),
) -> T:
    """Calls `probe` until it returns a true value, and returns that value.

    An exception in `retry_on` counts as a false value. Raises Failure after `seconds`.
    """
    deadline = time.monotonic() + seconds
    while True:
        reason = ""
        try:
            if result := probe():
                return result
        except retry_on as error:
            reason = f": {error}"
        if time.monotonic() >= deadline:
            raise Failure(f"timed out after {seconds:g} s waiting for {description}{reason}")
        time.sleep(POLL_SECONDS)
