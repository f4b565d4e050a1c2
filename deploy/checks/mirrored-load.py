"""Four programs change files at random until SIGTERM: mirrored-load.py SEED MIRROR FOLDER...

The folders are the same one in several mounts, of which each step takes any. It is also done in the mirror on a local
disk, and whatever is read is compared. A later run goes on with the files of an earlier one. Says at the end how long
the longest step took, or what went wrong first.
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
# With the metadata, in a small chunk, in a large one that becomes fragments, in two.
SIZES = [100, 100, 70_000, 70_000, 70_000, 2_000_000, 2_000_000, 18_000_000]
seed, mirror, folders = sys.argv[1], Path(sys.argv[2]), [Path(folder) for folder in sys.argv[3:]]
over = threading.Event()

# Each step gets dice that fall the same for the mount and the mirror, and answers what it has seen.


def replace(dice, path):
    path.with_name("new").write_bytes(dice.randbytes(dice.choice(SIZES)))
    path.with_name("new").rename(path)


def overwrite(dice, path):
    with open(path, "r+b", buffering=0) as file:
        fcntl.lockf(file, fcntl.LOCK_EX)
        size = os.fstat(file.fileno()).st_size
        for _ in range(dice.randint(1, 20)):
            os.pwrite(file.fileno(), dice.randbytes(8192), dice.randint(0, size))


def change_mapped(dice, path):
    with open(path, "r+b") as file, mmap.mmap(file.fileno(), 0) as pages:
        for _ in range(dice.randint(1, 5)):
            pages[dice.randrange(len(pages))] ^= 0xFF
        pages.flush()


def append(dice, path):
    with open(path, "ab") as file:
        file.write(dice.randbytes(dice.randint(1, 300_000)))


def truncate(dice, path):
    os.truncate(path, dice.randint(1, path.stat().st_size + 100_000))


def punch_hole(dice, path):
    place, count = dice.randrange(path.stat().st_size), dice.randint(1, 1_000_000)
    subprocess.run(["fallocate", "--punch-hole", "-o", str(place), "-l", str(count), path], check=True)


def copy_range(dice, path):
    other = dice.choice(sorted(path.parent.iterdir()))
    with open(other, "rb") as source, open(path, "r+b") as target:
        size = other.stat().st_size
        place, to = dice.randrange(size), dice.randrange(path.stat().st_size)
        left = 0 if other == path else min(size - place, 3_000_000)
        while left:
            copied = os.copy_file_range(source.fileno(), target.fileno(), left, place, to)
            assert copied, f"{other} has ended early"
            left, place, to = left - copied, place + copied, to + copied


def read_all(_, path):
    return path.read_bytes()


def read_part(dice, path):
    """From the storage nodes, and leaves what was fetched ahead."""
    with open(path, "rb") as file:
        os.posix_fadvise(file.fileno(), 0, 0, os.POSIX_FADV_DONTNEED)
        file.seek(dice.randrange(path.stat().st_size))
        return file.read(dice.randint(1, 3_000_000))


def read_replaced(dice, path):
    with open(path, "rb") as file:
        replace(dice, path)
        os.posix_fadvise(file.fileno(), 0, 0, os.POSIX_FADV_DONTNEED)
        return file.read()


def look(_, path):
    return {beside.name: beside.stat().st_size for beside in path.parent.iterdir()}


STEPS = [replace, overwrite, change_mapped, append, truncate, punch_hole, copy_range, read_replaced, look]
STEPS += 3 * [read_all, read_part]


def work(program):
    dice = random.Random(f"{seed} {program}")
    seconds = []
    for root in folders[0], mirror:
        (root / str(program)).mkdir(parents=True, exist_ok=True)
    while not over.wait(0.1):
        name, throw = f"{program}/{dice.randrange(NAMES)}", dice.random()
        path = dice.choice(folders) / name
        step = dice.choice(STEPS) if (mirror / name).exists() else replace
        began = time.monotonic()
        seen = step(random.Random(throw), path)
        seconds.append(time.monotonic() - began)
        assert seen == step(random.Random(throw), mirror / name), f"{step.__name__} of {path} is not as in the mirror"
    return seconds


signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGTERM])
with ThreadPoolExecutor(4) as pool:
    results = pool.map(work, range(4))
    signal.sigwait([signal.SIGTERM])
    over.set()
    times = [seconds for result in results for seconds in result]
print(f"{len(times)} steps, the longest {max(times):.1f} s")
