"""Four programs use the same files together until SIGTERM: concurrent-load.py SEED WORK FOLDER...

WORK is one of those below, or "all". The folders are the same new one in several mounts, of which each step takes any.
Whoever opens or locks a file must see all that anybody had closed or unlocked before (P2), whatever others do to it in
his mount meanwhile. Says at the end how long the longest step took, or what went wrong first.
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

PROGRAMS = 4
# Words of each program in a table: all in one page, across pages, across blocks of chunks.
TABLES = [10, 700, 20_000]
seed, work, folders = sys.argv[1], sys.argv[2], [Path(folder) for folder in sys.argv[3:]]
over = threading.Event()

# What is acknowledged. Numbers only grow, so whoever copies them before he opens a file knows the least to find there.
in_table = {words: [0] * PROGRAMS for words in TABLES}
in_journal = [0] * PROGRAMS
counted = [0]
delivered = [0]
published = [0]
alone = threading.Lock()


def numbers(content):
    return array("Q", content)


def words_of(*some):
    return array("Q", some).tobytes()


def linger(dice):
    """Others come while the file is open."""
    time.sleep(dice.choice([0, 0, 0.005, 0.05]))


def write_table(dice, folder, me):
    words = dice.choice(TABLES)
    with open(folder / f"table-{words}", "r+b", buffering=0) as file:
        os.pwrite(file.fileno(), words_of(in_table[words][me] + 1) * words, 8 * words * me)
        linger(dice)
    in_table[words][me] += 1


def read_table(dice, folder, _):
    words = dice.choice(TABLES)
    least = list(in_table[words])
    with open(folder / f"table-{words}", dice.choice(["rb", "r+b"])) as file:
        found = numbers(file.read())
        linger(dice)
    found = [min(found[words * program : words * (program + 1)]) for program in range(PROGRAMS)]
    assert all(a >= b for a, b in zip(found, least)), f"{file.name} has {found} after {least}"


def append(dice, folder, me):
    with open(folder / "journal", "ab", buffering=0) as file:
        file.write(words_of(me, in_journal[me]))
        linger(dice)
    in_journal[me] += 1


def read_journal(dice, folder, _):
    least = list(in_journal)
    with open(folder / "journal", "rb", buffering=0) as file:
        records = numbers(file.read(1 << 20))
        for _ in range(dice.choice([0, 1, 20])):  # as tail -f
            time.sleep(0.002)
            records += numbers(file.read(1 << 20))
    for program in range(PROGRAMS):
        his = [number for who, number in zip(records[::2], records[1::2]) if who == program]
        assert his == list(range(max(len(his), least[program]))), f"{file.name} ends in {his[-5:]} of {program} after {least}"


def count(dice, folder, _):
    with open(folder / "counter", "r+b", buffering=0) as file:
        file.read()  # for the kernel to have something old
        fcntl.flock(file, fcntl.LOCK_EX)
        (found,) = numbers(os.pread(file.fileno(), 8, 0))
        assert found == counted[0], f"{file.name} has {found} after {counted[0]}"
        linger(dice)
        os.pwrite(file.fileno(), words_of(found + 1), 0)
        counted[0] += 1
        fcntl.flock(file, fcntl.LOCK_UN)


def deliver(dice, folder, _):
    with open(folder / "mailbox", "r+b", buffering=0) as file:
        if dice.random() < 0.5:
            file.read()
        fcntl.flock(file, fcntl.LOCK_EX)
        size = file.seek(0, os.SEEK_END)
        assert size == 8 * delivered[0], f"{file.name} has {size} bytes after {8 * delivered[0]}"
        file.write(words_of(1))
        delivered[0] += 1
        fcntl.flock(file, fcntl.LOCK_UN)


def publish(dice, folder, me):
    if me == 0:
        (folder / "next").write_bytes(words_of(published[0] + 1) * dice.choice(TABLES))
        (folder / "next").rename(folder / "latest")
        published[0] += 1


def read_published(_, folder, __):
    least = published[0]
    found = set(numbers((folder / "latest").read_bytes()))
    assert len(found) == 1 and min(found) >= least, f"{folder}/latest has {found} after {least}"


def lock_by_name(dice, folder, _):
    """With a file that its holder removes."""
    with open(folder / "lock", "ab", buffering=0) as file, contextlib.suppress(FileNotFoundError):
        fcntl.flock(file, fcntl.LOCK_EX)
        if os.path.samestat(os.fstat(file.fileno()), os.stat(file.name)):
            assert alone.acquire(blocking=False), f"two have {file.name}"
            linger(dice)
            alone.release()
            os.unlink(file.name)


WORKS = {
    "table": [write_table, read_table, read_table],
    "journal": [append, read_journal],
    "counter": [count],
    "mailbox": [deliver],
    "latest": [publish, read_published],
    "lock-file": [lock_by_name],
}
STEPS = sum(WORKS.values(), []) if work == "all" else WORKS[work]


def run(me):
    dice = random.Random(f"{seed} {me}")
    seconds = []
    while not over.wait(0.1 if work == "all" else 0):  # that leaves time for other loads
        began = time.monotonic()
        dice.choice(STEPS)(dice, dice.choice(folders), me)
        seconds.append(time.monotonic() - began)
    return seconds


signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGTERM])
folders[0].mkdir()
for name, size in {"journal": 0, "mailbox": 0, "counter": 1, "latest": 1, **{f"table-{n}": PROGRAMS * n for n in TABLES}}.items():
    (folders[0] / name).write_bytes(words_of(0) * size)
with ThreadPoolExecutor(PROGRAMS) as pool:
    results = pool.map(run, range(PROGRAMS))
    signal.sigwait([signal.SIGTERM])
    over.set()
    times = [seconds for result in results for seconds in result]
shutil.rmtree(folders[0])
print(f"{len(times)} steps, the longest {max(times):.1f} s")
