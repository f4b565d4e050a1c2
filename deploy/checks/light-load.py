"""Four programs at work in a new folder until SIGTERM: light-load.py FOLDER [--lock].

Says when they have begun, and at the end how long the longest step took, or what went wrong first.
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
folder = Path(sys.argv[1])
over = threading.Event()


def append(_):
    log.write(BYTES)
    os.fsync(log)


def write(number):
    (folder / f"file{number}").write_bytes(BYTES)


def read(_):
    with open(folder / "first", "rb") as file:
        os.posix_fadvise(file.fileno(), 0, 0, os.POSIX_FADV_DONTNEED)
        assert file.read() == BYTES, "other bytes were read"


def make_directory(number):
    (folder / f"directory{number}").mkdir()


def repeat(step):
    seconds = []
    while not over.wait(0.25):
        began = time.monotonic()
        step(len(seconds))
        seconds.append(time.monotonic() - began)
    return seconds


folder.mkdir()
(folder / "first").write_bytes(BYTES)
signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGTERM])
with open(folder / "log", "wb", buffering=0) as log, ThreadPoolExecutor(4) as pool:
    if "--lock" in sys.argv:
        fcntl.flock(log, fcntl.LOCK_EX)
    results = pool.map(repeat, [append, write, read, make_directory])
    print("begun", flush=True)
    signal.sigwait([signal.SIGTERM])
    over.set()
    times = list(results)
assert (folder / "log").read_bytes() == BYTES * len(times[0]), "the log is not what was written"
assert all((folder / f"file{i}").read_bytes() == BYTES for i in range(len(times[1]))), "a file is not what was written"
print(f"{sum(map(len, times))} steps, none failed, the longest took {max(map(max, times)):.1f} s")
