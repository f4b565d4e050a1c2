"""Runs four workers that modify files at random until SIGTERM.

Usage: mirrored-load.py SEED MIRROR DIR...

Each DIR is the same directory on a different mount; every operation picks one at random. The operation is repeated in
MIRROR on a local disk, and the results are compared. Reuses the files of earlier runs. Prints the maximum latency or
the first error.
"""
import fcntl
import mmap
import os
import random
import signal
import subprocess
import sys
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

NAMES = 12
# Sizes that yield an inline file, a small chunk, a chunk large enough for erasure coding, and two chunks.
SIZES = [100, 100, 70_000, 70_000, 70_000, 2_000_000, 2_000_000, 18_000_000]
seed, mirror, roots = sys.argv[1], Path(sys.argv[2]), [Path(root) for root in sys.argv[3:]]
stop = threading.Event()

# Each operation gets identically seeded generators for the mount and the mirror, and returns what it observed.


def replace(rng, path):
    path.with_name("new").write_bytes(rng.randbytes(rng.choice(SIZES)))
    path.with_name("new").rename(path)


def overwrite(rng, path):
    with open(path, "r+b", buffering=0) as file:
        fcntl.lockf(file, fcntl.LOCK_EX)
        size = os.fstat(file.fileno()).st_size
        for _ in range(rng.randint(1, 20)):
            os.pwrite(file.fileno(), rng.randbytes(8192), rng.randint(0, size))


def change_mapped(rng, path):
    with open(path, "r+b") as file, mmap.mmap(file.fileno(), 0) as pages:
        for _ in range(rng.randint(1, 5)):
            pages[rng.randrange(len(pages))] ^= 0xFF
        pages.flush()


def append(rng, path):
    with open(path, "ab") as file:
        file.write(rng.randbytes(rng.randint(1, 300_000)))


def truncate(rng, path):
    os.truncate(path, rng.randint(1, path.stat().st_size + 100_000))


def punch_hole(rng, path):
    offset, count = rng.randrange(path.stat().st_size), rng.randint(1, 1_000_000)
    subprocess.run(["fallocate", "--punch-hole", "-o", str(offset), "-l", str(count), path], check=True)


def copy_range(rng, path):
    other = rng.choice(sorted(path.parent.iterdir()))
    with open(other, "rb") as source, open(path, "r+b") as target:
        size = other.stat().st_size
        offset, target_offset = rng.randrange(size), rng.randrange(path.stat().st_size)
        left = 0 if other == path else min(size - offset, 3_000_000)
        while left:
            copied = os.copy_file_range(source.fileno(), target.fileno(), left, offset, target_offset)
            assert copied, f"unexpected end of file in {other}"
            left, offset, target_offset = left - copied, offset + copied, target_offset + copied


def read_all(_, path):
    return path.read_bytes()


def read_part(rng, path):
    """Reads a range from the storage nodes and abandons any read-ahead."""
    with open(path, "rb") as file:
        os.posix_fadvise(file.fileno(), 0, 0, os.POSIX_FADV_DONTNEED)
        file.seek(rng.randrange(path.stat().st_size))
        return file.read(rng.randint(1, 3_000_000))


def read_replaced(rng, path):
    with open(path, "rb") as file:
        replace(rng, path)
        os.posix_fadvise(file.fileno(), 0, 0, os.POSIX_FADV_DONTNEED)
        return file.read()


def list_sizes(_, path):
    return {sibling.name: sibling.stat().st_size for sibling in path.parent.iterdir()}


STEPS = [replace, overwrite, change_mapped, append, truncate, punch_hole, copy_range, read_replaced, list_sizes]
STEPS += 3 * [read_all, read_part]


def work(worker):
    rng = random.Random(f"{seed} {worker}")
    seconds = []
    for root in roots[0], mirror:
        (root / str(worker)).mkdir(parents=True, exist_ok=True)
    while not stop.wait(0.1):
        name, op_seed = f"{worker}/{rng.randrange(NAMES)}", rng.random()
        path = rng.choice(roots) / name
        step = rng.choice(STEPS) if (mirror / name).exists() else replace
        started = time.monotonic()
        seen = step(random.Random(op_seed), path)
        seconds.append(time.monotonic() - started)
        assert seen == step(random.Random(op_seed), mirror / name), f"{step.__name__} of {path} differs from the mirror"
    return seconds


signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGTERM])
with ThreadPoolExecutor(4) as pool:
    results = pool.map(work, range(4))
    signal.sigwait([signal.SIGTERM])
    stop.set()
    times = [seconds for result in results for seconds in result]
print(f"{len(times)} operations, max latency {max(times):.1f} s")
