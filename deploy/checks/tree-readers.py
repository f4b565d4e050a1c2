"""Readers go through a tree that is being changed, until SIGTERM: tree-readers.py SEED PAUSE FOLDER...

The folders are the same new one in several mounts, the first of which lets other users in. Two writers change an entry
every PAUSE seconds on average, through any mount, and note what it is then. An answer is judged by those notes unless
a change overlapped the call. Says at the end how many were judged, or what was wrong first.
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
# Empty, kept with the metadata, on a storage node, in two blocks.
SIZES = [0, 100, 5_000, 70_000]
STRANGERS = [47110, 47111]
OPEN, UNLISTED, CLOSED = 0o755, 0o711, 0o700
seed, pause, folders = sys.argv[1], float(sys.argv[2]), [Path(folder) for folder in sys.argv[3:]]
over = threading.Event()

File = namedtuple("File", "content mode mtime note links")  # mtime: None unless it was set
# For each path below a folder a list of one: a directory's mode, a File, or None for no file. Each change brings a new
# list, and leaves CHANGING while it is under way.
noted = {}
CHANGING = []


def content(dice, size):
    return (dice.randbytes(8) * size)[:size]


def make(dice, path):
    file = File(content(dice, dice.choice(SIZES)), 0o644, None, None, 1)
    path.write_bytes(file.content)
    return file


def change(dice, path, aside, file):
    """Answers what the file is afterwards. Its second name, if it has one, is aside."""
    if file is None:
        return make(dice, path)
    any_name = dice.choice([path, aside][: file.links])
    how = dice.choice(["overwrite", "write", "cut", "mode", "time", "note", "link", "replace", "remove"])
    if how == "overwrite":
        return file._replace(content=make(dice, any_name).content, mtime=None)
    if how == "write" and file.content:
        fresh = content(dice, len(file.content))
        with open(any_name, "r+b") as opened:
            opened.write(fresh)
        return file._replace(content=fresh, mtime=None)
    if how == "cut" and file.content:
        os.truncate(any_name, len(file.content) // 2)
        return file._replace(content=file.content[: len(file.content) // 2], mtime=None)
    if how == "mode":
        any_name.chmod(file.mode ^ 0o004)
        return file._replace(mode=file.mode ^ 0o004)
    if how == "time":
        mtime = dice.randrange(1, 10**9)
        os.utime(any_name, (mtime, mtime))
        return file._replace(mtime=mtime)
    if how == "note" and file.note and dice.random() < 0.5:
        os.removexattr(any_name, "user.note")
        return file._replace(note=None)
    if how == "note":
        note = dice.randbytes(8)
        os.setxattr(any_name, "user.note", note)
        return file._replace(note=note)
    if file.links == 2:
        aside.unlink()
        return file._replace(links=1)
    if how == "link":
        os.link(path, aside)
        return file._replace(links=2)
    if how == "replace":
        fresh = make(dice, aside)
        aside.rename(path)
        return fresh
    path.unlink()
    return None


def write(me):
    dice = random.Random(f"{seed} writer {me}")
    changes = 0
    while not over.wait(dice.expovariate(1 / pause)):
        folder, directory, name = dice.choice(folders), dice.choice(DIRECTORIES[me::WRITERS]), dice.choice(FILES)
        (mode,) = noted[directory]
        if dice.random() < (0.04 if mode == OPEN else 0.5):
            mode = dice.choice([UNLISTED, CLOSED]) if mode == OPEN else OPEN
            noted[directory] = CHANGING
            (folder / directory).chmod(mode)
            noted[directory] = [mode]
        else:
            path = f"{directory}/{name}"
            (file,), noted[path] = noted[path], CHANGING
            noted[path] = [change(dice, folder / path, folder / "aside" / f"{directory}-{name}", file)]
        changes += 1
    return changes


def answer(call):
    """What it returns, or one of the errors that the writers can cause."""
    try:
        return call()
    except OSError as error:
        if error.errno not in (errno.ENOENT, errno.EACCES, errno.ENODATA):
            raise
        return errno.errorcode[error.errno]


def status(path, file):
    found = path.stat()
    return found.st_size, found.st_mode & 0o777, found.st_mtime if file.mtime else None, found.st_nlink


# What is asked of a file, whether that takes the right to read it, and the true answer.
QUESTIONS = {
    "stat": (status, False, lambda file: (len(file.content), file.mode, file.mtime, file.links)),
    "read": (lambda path, _: path.read_bytes(), True, lambda file: file.content),
    "getxattr": (lambda path, _: os.getxattr(path, "user.note"), True, lambda file: file.note or "ENODATA"),
}


def undisturbed(before, *paths):
    return all(before[path] is noted[path] is not CHANGING for path in paths)


def judge(what, user, got, truth):
    assert got == truth, f"{what} by user {user}: {got!r:.60} instead of {truth!r:.60}"


def list_names(folder, directory, user):
    before = dict(noted)
    got = answer(lambda: os.listdir(folder / directory))
    if undisturbed(before, directory):
        judge(f"listing {folder / directory}", user, got == "EACCES", user != 0 and before[directory] != [OPEN])
    if not isinstance(got, list):
        return FILES
    for path in (f"{directory}/{name}" for name in FILES):
        if undisturbed(before, path):
            judge(f"listing {folder / path}", user, Path(path).name in got, before[path] != [None])
    return got


def ask(folder, directory, name, question, user):
    """Answers whether it could be judged."""
    call, reads, truth = QUESTIONS[question]
    path = f"{directory}/{name}"
    before = {directory: noted[directory], path: noted[path]}
    file = next(iter(before[path]), None)
    got = answer(lambda: call(folder / path, file or File(b"", 0, None, None, 0)))
    if not undisturbed(before, directory, path):
        return False
    refused = user != 0 and (before[directory] == [CLOSED] or (file and reads and not file.mode & 0o004))
    judge(f"{question} {folder / path}", user, got, "EACCES" if refused else truth(file) if file else "ENOENT")
    return True


def read(folder, user):
    # These hold for the calling thread alone.
    ctypes.CDLL(None).setfsgid(user)
    ctypes.CDLL(None).setfsuid(user)
    dice = random.Random(f"{seed} {folder} {user}")
    judged = 0
    while not over.wait(dice.random()):
        questions = dice.sample(sorted(QUESTIONS), dice.randint(1, len(QUESTIONS)))
        for directory in DIRECTORIES:
            for name in list_names(folder, directory, user):
                judged += sum(ask(folder, directory, name, question, user) for question in questions)
    return judged


def fill(directory):
    dice = random.Random(f"{seed} {directory}")
    (folders[0] / directory).mkdir()
    noted[directory] = [OPEN]
    for path in (f"{directory}/{name}" for name in FILES):
        noted[path] = [make(dice, folders[0] / path)]


signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGTERM])
os.umask(0o022)
os.setgroups([])
(folders[0] / "aside").mkdir(parents=True)
readers = [(folder, 0) for folder in folders] + [(folders[0], user) for user in STRANGERS]
with ThreadPoolExecutor(WRITERS + len(readers)) as pool:
    list(pool.map(fill, DIRECTORIES))
    print("the tree is there", flush=True)
    changes = [pool.submit(write, me) for me in range(WRITERS)]
    answers = [pool.submit(read, *reader) for reader in readers]
    signal.sigwait([signal.SIGTERM])
    over.set()
changed, judged = (sum(future.result() for future in futures) for futures in (changes, answers))
assert changed and judged, "nothing was done"
print(f"{judged} answers were right beside {changed} changes")
