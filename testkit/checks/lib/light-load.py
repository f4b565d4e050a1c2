"""Runs four light workloads in a new directory until SIGTERM.

Usage: light-load.py DIR [--lock]

Prints "started" once running, and finally the maximum latency or the first error.
"""
import fcntl
import os
import signal
import sys
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

BYTES = os.urandom(100_000)
root = Path(sys.argv[1])
stop = threading.Event()


def append(_):
    log.write(BYTES)
    os.fsync(log)


def write(number):
    (root / f"file{number}").write_bytes(BYTES)


def read(_):
    with open(root / "first", "rb") as file:
        os.posix_fadvise(file.fileno(), 0, 0, os.POSIX_FADV_DONTNEED)
        assert file.read() == BYTES, "read returned wrong data"


def create_directory(number):
    (root / f"directory{number}").mkdir()


def repeat(step):
    seconds = []
    while not stop.wait(0.25):
        started = time.monotonic()
        step(len(seconds))
        seconds.append(time.monotonic() - started)
    return seconds


root.mkdir()
(root / "first").write_bytes(BYTES)
signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGTERM])
with open(root / "log", "wb", buffering=0) as log, ThreadPoolExecutor(4) as pool:
    if "--lock" in sys.argv:
        fcntl.flock(log, fcntl.LOCK_EX)
    results = pool.map(repeat, [append, write, read, create_directory])
    print("started", flush=True)
    signal.sigwait([signal.SIGTERM])
    stop.set()
    times = list(results)
assert (root / "log").read_bytes() == BYTES * len(times[0]), "the log has wrong data"
assert all((root / f"file{i}").read_bytes() == BYTES for i in range(len(times[1]))), "a file has wrong data"
print(f"{sum(map(len, times))} operations, no errors, max latency {max(map(max, times)):.1f} s")
