"""What the Python peers' checks have in common: each is a function that raises when it fails.

A check prints one line: `ok`, its name and its milliseconds, or `failed`, its name and why, with
tabs between them; `harness/check-list.ts` reads them. A check that does not end in its time has failed, and
the next begins.
"""

import asyncio
import inspect
import signal
import sys
import time
import uuid

CHECK_SECONDS = 40

_checks = []


def check(name):
    """Marks a function as the check of that name; it is given the broker's address."""

    def mark(function):
        _checks.append((name, function))
        return function

    return mark


def name_of(what):
    """A name that no other run has."""
    return f"{what}-{uuid.uuid4().hex[:8]}"


def equal(actual, expected, what="value"):
    if actual != expected:
        raise AssertionError(f"{what}: {actual!r} instead of {expected!r}")


def until(condition, what, seconds=25):
    """Asks again and again until the answer is true, and gives it back."""
    end = time.monotonic() + seconds
    while time.monotonic() < end:
        answer = condition()
        if answer:
            return answer
        time.sleep(0.02)
    raise AssertionError(f"not within {seconds} s: {what}")


def raises(kind, call, matches=lambda error: True):
    try:
        call()
    except kind as error:
        if not matches(error):
            raise
        return error
    raise AssertionError(f"{kind.__name__} was not raised")


def main():
    """PROGRAM BOOTSTRAP [WORD…]: runs the checks whose names have one of the words, or all."""
    bootstrap, words = sys.argv[1], sys.argv[2:]
    signal.signal(signal.SIGALRM, _late)
    for name, function in _checks:
        if words and not any(word in name for word in words):
            continue
        start = time.monotonic()
        signal.alarm(CHECK_SECONDS)
        try:
            if inspect.iscoroutinefunction(function):
                asyncio.run(function(bootstrap))
            else:
                function(bootstrap)
            outcome = ("ok", name, str(round((time.monotonic() - start) * 1000)))
        except Exception as error:  # noqa: BLE001, since every failure is an answer
            outcome = ("failed", name, f"{type(error).__name__}: {error}".replace("\n", " "))
        signal.alarm(0)
        print("\t".join(outcome), flush=True)


def _late(_signal, _frame):
    raise TimeoutError(f"not done after {CHECK_SECONDS} s")
