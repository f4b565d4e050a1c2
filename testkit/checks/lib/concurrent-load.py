"""Runs four workers on shared files until SIGTERM.

Usage: concurrent-load.py SEED WORKLOAD DIR...

WORKLOAD is a key of WORKLOADS, or "all". Each DIR is the same new directory on a different mount; every operation picks
one at random. A worker that opens or locks a file must see all writes that preceded an earlier close or unlock (P2),
regardless of concurrent activity on its mount. Prints the maximum latency or the first error.
"""
import contextlib
import fcntl
import os
import random
import shutil
import signal
import sys
import threading
import time
from array import array
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

WORKERS = 4
# 64-bit words per worker in each table: within one page, spanning pages, and spanning blocks.
TABLES = [10, 700, 20_000]
seed, workload, roots = sys.argv[1], sys.argv[2], [Path(root) for root in sys.argv[3:]]
stop = threading.Event()

# Acknowledged values. They only increase, so a snapshot taken before opening a file is a lower bound on its contents.
in_table = {words: [0] * WORKERS for words in TABLES}
in_journal = [0] * WORKERS
counted = [0]
delivered = [0]
published = [0]
critical_section = threading.Lock()


def unpack(content):
    return array("Q", content)


def pack(*values):
    return array("Q", values).tobytes()


def linger(rng):
    """Keeps the file open briefly so that operations overlap."""
    time.sleep(rng.choice([0, 0, 0.005, 0.05]))


def write_table(rng, root, worker_id):
    words = rng.choice(TABLES)
    with open(root / f"table-{words}", "r+b", buffering=0) as file:
        os.pwrite(file.fileno(), pack(in_table[words][worker_id] + 1) * words, 8 * words * worker_id)
        linger(rng)
    in_table[words][worker_id] += 1


def read_table(rng, root, _):
    words = rng.choice(TABLES)
    minimum = list(in_table[words])
    with open(root / f"table-{words}", rng.choice(["rb", "r+b"])) as file:
        found = unpack(file.read())
        linger(rng)
    found = [min(found[words * worker : words * (worker + 1)]) for worker in range(WORKERS)]
    assert all(a >= b for a, b in zip(found, minimum)), f"{file.name}: got {found}, expected at least {minimum}"


def append(rng, root, worker_id):
    with open(root / "journal", "ab", buffering=0) as file:
        file.write(pack(worker_id, in_journal[worker_id]))
        linger(rng)
    in_journal[worker_id] += 1


def read_journal(rng, root, _):
    minimum = list(in_journal)
    with open(root / "journal", "rb", buffering=0) as file:
        records = unpack(file.read(1 << 20))
        for _ in range(rng.choice([0, 1, 20])):  # like tail -f
            time.sleep(0.002)
            records += unpack(file.read(1 << 20))
    for worker in range(WORKERS):
        sequence = [number for author, number in zip(records[::2], records[1::2]) if author == worker]
        expected = list(range(max(len(sequence), minimum[worker])))
        assert sequence == expected, f"{file.name}: worker {worker} ends with {sequence[-5:]}, acknowledged {minimum}"


def count(rng, root, _):
    with open(root / "counter", "r+b", buffering=0) as file:
        file.read()  # populate the page cache with data that may become stale
        fcntl.flock(file, fcntl.LOCK_EX)
        (found,) = unpack(os.pread(file.fileno(), 8, 0))
        assert found == counted[0], f"{file.name}: got {found}, expected {counted[0]}"
        linger(rng)
        os.pwrite(file.fileno(), pack(found + 1), 0)
        counted[0] += 1
        fcntl.flock(file, fcntl.LOCK_UN)


def deliver(rng, root, _):
    with open(root / "mailbox", "r+b", buffering=0) as file:
        if rng.random() < 0.5:
            file.read()
        fcntl.flock(file, fcntl.LOCK_EX)
        size = file.seek(0, os.SEEK_END)
        assert size == 8 * delivered[0], f"{file.name}: got {size} bytes, expected {8 * delivered[0]}"
        file.write(pack(1))
        delivered[0] += 1
        fcntl.flock(file, fcntl.LOCK_UN)


def publish(rng, root, worker_id):
    if worker_id == 0:
        (root / "next").write_bytes(pack(published[0] + 1) * rng.choice(TABLES))
        (root / "next").rename(root / "latest")
        published[0] += 1


def read_published(_, root, __):
    minimum = published[0]
    found = set(unpack((root / "latest").read_bytes()))
    assert len(found) == 1 and min(found) >= minimum, f"{root}/latest: got {found}, expected one value >= {minimum}"


def use_lock_file(rng, root, _):
    """Locks a lock file, which the holder deletes before releasing it."""
    with open(root / "lock", "ab", buffering=0) as file, contextlib.suppress(FileNotFoundError):
        fcntl.flock(file, fcntl.LOCK_EX)
        if os.path.samestat(os.fstat(file.fileno()), os.stat(file.name)):
            assert critical_section.acquire(blocking=False), f"two workers hold the lock on {file.name}"
            linger(rng)
            critical_section.release()
            os.unlink(file.name)


WORKLOADS = {
    "table": [write_table, read_table, read_table],
    "journal": [append, read_journal],
    "counter": [count],
    "mailbox": [deliver],
    "latest": [publish, read_published],
    "lock-file": [use_lock_file],
}
STEPS = sum(WORKLOADS.values(), []) if workload == "all" else WORKLOADS[workload]


def run(worker_id):
    rng = random.Random(f"{seed} {worker_id}")
    seconds = []
    while not stop.wait(0.1 if workload == "all" else 0):  # leave CPU time for other workloads
        started = time.monotonic()
        rng.choice(STEPS)(rng, rng.choice(roots), worker_id)
        seconds.append(time.monotonic() - started)
    return seconds


signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGTERM])
roots[0].mkdir()
for name, size in {"journal": 0, "mailbox": 0, "counter": 1, "latest": 1, **{f"table-{n}": WORKERS * n for n in TABLES}}.items():
    (roots[0] / name).write_bytes(pack(0) * size)
with ThreadPoolExecutor(WORKERS) as pool:
    results = pool.map(run, range(WORKERS))
    signal.sigwait([signal.SIGTERM])
    stop.set()
    times = [seconds for result in results for seconds in result]
shutil.rmtree(roots[0])
print(f"{len(times)} operations, max latency {max(times):.1f} s")
