"""Verifies reads of a directory tree that is modified concurrently, until SIGTERM.

Usage: tree-readers.py SEED INTERVAL DIR...

Each DIR is the same new directory on a different mount; the first must use allow_other. Two writers each modify an
entry every INTERVAL seconds on average and update a model. Each read is checked against the model unless it overlapped
a change. Prints the number of verified reads or the first mismatch.
"""
import ctypes
import errno
import os
import random
import signal
import sys
import threading
from collections import namedtuple
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

WRITERS = 2
DIRECTORIES = [f"d{number}" for number in range(4)]
FILES = [f"f{number:02}" for number in range(24)]
# Sizes from an empty file and inline data up to a chunk of two blocks.
SIZES = [0, 100, 20_000, 70_000]
OTHER_UIDS = [47110, 47111]
OPEN, UNLISTED, CLOSED = 0o755, 0o711, 0o700
seed, interval, roots = sys.argv[1], float(sys.argv[2]), [Path(root) for root in sys.argv[3:]]
stop = threading.Event()

File = namedtuple("File", "content mode mtime xattr links")  # mtime: None unless it was set
# Maps each relative path to a one-element list holding a directory mode, a File, or None if absent. A writer stores
# CHANGING during a change and a new list afterward, so readers can detect overlap by identity.
model = {}
CHANGING = []


def content(rng, size):
    return (rng.randbytes(8) * size)[:size]


def create(rng, path):
    file = File(content(rng, rng.choice(SIZES)), 0o644, None, None, 1)
    path.write_bytes(file.content)
    return file


def change(rng, path, link_path, file):
    """Applies a random change and returns the new state. `link_path` is the file's second hard link, if any."""
    if file is None:
        return create(rng, path)
    any_name = rng.choice([path, link_path][: file.links])
    action = rng.choice(["overwrite", "write", "truncate", "mode", "time", "xattr", "link", "replace", "remove"])
    if action == "overwrite":
        return file._replace(content=create(rng, any_name).content, mtime=None)
    if action == "write" and file.content:
        fresh = content(rng, len(file.content))
        with open(any_name, "r+b") as opened:
            opened.write(fresh)
        return file._replace(content=fresh, mtime=None)
    if action == "truncate" and file.content:
        os.truncate(any_name, len(file.content) // 2)
        return file._replace(content=file.content[: len(file.content) // 2], mtime=None)
    if action == "mode":
        any_name.chmod(file.mode ^ 0o004)
        return file._replace(mode=file.mode ^ 0o004)
    if action == "time":
        mtime = rng.randrange(1, 10**9)
        os.utime(any_name, (mtime, mtime))
        return file._replace(mtime=mtime)
    if action == "xattr" and file.xattr and rng.random() < 0.5:
        os.removexattr(any_name, "user.xattr")
        return file._replace(xattr=None)
    if action == "xattr":
        xattr = rng.randbytes(8)
        os.setxattr(any_name, "user.xattr", xattr)
        return file._replace(xattr=xattr)
    if file.links == 2:
        link_path.unlink()
        return file._replace(links=1)
    if action == "link":
        os.link(path, link_path)
        return file._replace(links=2)
    if action == "replace":
        fresh = create(rng, link_path)
        link_path.rename(path)
        return fresh
    path.unlink()
    return None


def write(worker_id):
    rng = random.Random(f"{seed} writer {worker_id}")
    changes = 0
    while not stop.wait(rng.expovariate(1 / interval)):
        root, directory, name = rng.choice(roots), rng.choice(DIRECTORIES[worker_id::WRITERS]), rng.choice(FILES)
        (mode,) = model[directory]
        if rng.random() < (0.04 if mode == OPEN else 0.5):
            mode = rng.choice([UNLISTED, CLOSED]) if mode == OPEN else OPEN
            model[directory] = CHANGING
            (root / directory).chmod(mode)
            model[directory] = [mode]
        else:
            path = f"{directory}/{name}"
            (file,), model[path] = model[path], CHANGING
            model[path] = [change(rng, root / path, root / "links" / f"{directory}-{name}", file)]
        changes += 1
    return changes


def result_of(call):
    """Returns the result of the call, or the name of an errno that the writers can cause."""
    try:
        return call()
    except OSError as error:
        if error.errno not in (errno.ENOENT, errno.EACCES, errno.ENODATA):
            raise
        return errno.errorcode[error.errno]


def status(path, file):
    found = path.stat()
    return found.st_size, found.st_mode & 0o777, found.st_mtime if file.mtime else None, found.st_nlink


# For each query: the operation, whether it requires read permission, and its expected result.
QUERIES = {
    "stat": (status, False, lambda file: (len(file.content), file.mode, file.mtime, file.links)),
    "read": (lambda path, _: path.read_bytes(), True, lambda file: file.content),
    "getxattr": (lambda path, _: os.getxattr(path, "user.xattr"), True, lambda file: file.xattr or "ENODATA"),
}


def unchanged(before, *paths):
    return all(before[path] is model[path] is not CHANGING for path in paths)


def verify(operation, user, got, expected):
    assert got == expected, f"{operation} by user {user}: {got!r:.60} instead of {expected!r:.60}"


def list_names(root, directory, user):
    before = dict(model)
    got = result_of(lambda: os.listdir(root / directory))
    if unchanged(before, directory):
        verify(f"listing {root / directory}", user, got == "EACCES", user != 0 and before[directory] != [OPEN])
    if not isinstance(got, list):
        return FILES
    for path in (f"{directory}/{name}" for name in FILES):
        if unchanged(before, path):
            verify(f"listing {root / path}", user, Path(path).name in got, before[path] != [None])
    return got


def run_query(root, directory, name, query, user):
    """Runs and verifies a query. Returns False if a concurrent change prevented verification."""
    call, reads, expected = QUERIES[query]
    path = f"{directory}/{name}"
    before = {directory: model[directory], path: model[path]}
    file = next(iter(before[path]), None)
    got = result_of(lambda: call(root / path, file or File(b"", 0, None, None, 0)))
    if not unchanged(before, directory, path):
        return False
    denied = user != 0 and (before[directory] == [CLOSED] or (file and reads and not file.mode & 0o004))
    verify(f"{query} {root / path}", user, got, "EACCES" if denied else expected(file) if file else "ENOENT")
    return True


def read(root, user):
    # These IDs apply only to the calling thread.
    ctypes.CDLL(None).setfsgid(user)
    ctypes.CDLL(None).setfsuid(user)
    rng = random.Random(f"{seed} {root} {user}")
    verified = 0
    while not stop.wait(rng.random()):
        queries = rng.sample(sorted(QUERIES), rng.randint(1, len(QUERIES)))
        for directory in DIRECTORIES:
            for name in list_names(root, directory, user):
                verified += sum(run_query(root, directory, name, query, user) for query in queries)
    return verified


def fill(directory):
    rng = random.Random(f"{seed} {directory}")
    (roots[0] / directory).mkdir()
    model[directory] = [OPEN]
    for path in (f"{directory}/{name}" for name in FILES):
        model[path] = [create(rng, roots[0] / path)]


signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGTERM])
os.umask(0o022)
os.setgroups([])
(roots[0] / "links").mkdir(parents=True)
readers = [(root, 0) for root in roots] + [(roots[0], user) for user in OTHER_UIDS]
with ThreadPoolExecutor(WRITERS + len(readers)) as pool:
    list(pool.map(fill, DIRECTORIES))
    print("tree created", flush=True)
    changes = [pool.submit(write, worker_id) for worker_id in range(WRITERS)]
    read_counts = [pool.submit(read, *reader) for reader in readers]
    signal.sigwait([signal.SIGTERM])
    stop.set()
changed, verified = (sum(future.result() for future in futures) for futures in (changes, read_counts))
assert changed and verified, "no changes or no verified reads"
print(f"verified {verified} reads during {changed} changes")
