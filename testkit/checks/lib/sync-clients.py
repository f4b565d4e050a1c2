"""Runs the users, clients and faults of the sync check, and verifies the result.

Usage: sync-clients.py SKERRY WORK SEED SECONDS true|false DISKS

WORK/a holds the initial files, whose contents must be distinct. The fifth argument enables sabotage.
"""
import contextlib
import ctypes
import errno
import hashlib
import itertools
import json
import os
import random
import re
import signal
import subprocess
import sys
import time
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

REMOTE = "/demo/sync"
TIMEOUT = 300
AT_FDCWD, RENAME_NOREPLACE, RENAME_EXCHANGE = -100, 1, 2
# Sizes that yield an inline file, a chunk, and a file large enough for delta transfer.
SIZES = [100] * 20 + [70_000] * 4 + [2_000_000]
launcher, work, seconds = sys.argv[1], Path(sys.argv[2]), int(sys.argv[4])
rng, sabotage = random.Random(sys.argv[3]), sys.argv[5] == "true"
disks = dict(zip("abc", sys.argv[6].split()))
# The mount point of the third folder, if it is on exFAT.
exfat = work / "exfat"
libc = ctypes.CDLL(None, use_errno=True)


def require(condition, message):
    if not condition:
        sys.exit(message)


def skerry(*arguments, env=None):
    result = subprocess.run([launcher, *arguments], capture_output=True, text=True, timeout=TIMEOUT, env=env)
    require(result.returncode == 0, f"{arguments}: exit code {result.returncode}\n{result.stdout}{result.stderr}")
    return result.stdout


def rename(source, target, flags):
    if target.is_relative_to(exfat):  # It lacks both flags, so its client is paused meanwhile.
        if flags == RENAME_EXCHANGE:
            target.rename(exfat / "old")
            source.rename(target)
            (exfat / "old").rename(source)
        elif target.exists():
            raise OSError(errno.EEXIST, "File exists", str(target))
        else:
            source.rename(target)
    elif libc.renameat2(AT_FDCWD, bytes(source), AT_FDCWD, bytes(target), flags) != 0:
        raise OSError(ctypes.get_errno(), os.strerror(ctypes.get_errno()), str(target))


def digest(data):
    return hashlib.sha256(data).hexdigest()


def entries(root):
    for directory, children, names in os.walk(root):
        children[:] = sorted(set(children) - {".skerry-sync"})
        yield from (Path(directory, name) for name in children + sorted(names))


def read_tree(root):
    """Maps each relative path to its mode and its digest, which is None for a directory."""
    tree = {}
    for path in entries(root):
        with contextlib.suppress(FileNotFoundError, NotADirectoryError, IsADirectoryError):
            content = None if path.is_dir() else digest(path.read_bytes())
            tree[str(path.relative_to(root))] = path.stat().st_mode, content
    return tree


def differences(tree, *roots):
    def comparable(files, root):
        return {(path, value[1] if root.is_relative_to(exfat) else value) for path, value in files.items()}

    return sorted({f"{root.name}/{path}" for root in roots
                   for path, _ in comparable(tree, root) ^ comparable(read_tree(root), root)})[:10]


class Ledger:
    """Records which contents users have written, and which they have replaced or deleted."""

    def __init__(self, tree):
        self.written = {content: path for path, (_, content) in tree.items() if content}
        self.discarded = set()

    def write(self, data, path):
        self.written[digest(data)] = str(path.relative_to(work))

    def discard(self, data, path):
        require(digest(data) in self.written, f"{path} had content that no user wrote")
        self.discarded.add(digest(data))

    def live(self):
        return self.written.keys() - self.discarded

    def verify(self, tree):
        found = {content: path for path, (_, content) in tree.items() if content}
        lost = [f"{self.written[content]} (SHA-256 {content})" for content in self.live() - found.keys()]
        require(not lost, f"lost contents: {len(lost)}, written to {lost[:10]}")
        corrupt = [found[content] for content in found.keys() - self.written.keys()]
        require(not corrupt, f"contents that no user wrote: {corrupt[:10]}")
        print(f"{len(self.written)} contents written, {len(self.discarded)} replaced or deleted, all others present")


class Users:
    """Changes folders at random. A client can replace a file at any moment, so each operation first takes the old file
    atomically and then reads it: the ledger records exactly the content that was discarded."""

    def __init__(self, ledger):
        self.ledger = ledger
        self.initial = list(ledger.written.values())
        self.outside = work / "outside"
        self.done = Counter()
        self.log = open(work / "users.log", "w", buffering=1)

    def change(self, folder):
        weights = {self.create: 8, self.replace: 6, self.append: 6, self.move: 3, self.delete: 2, self.chmod: 1,
                   self.move_directory: 0.5, self.delete_directory: 0.2}
        self.outside = folder.parent / "outside"
        operation, = rng.choices(list(weights), list(weights.values()))
        shared = [path for path in entries(folder / "shared") if path.is_file()]
        path = rng.choice(shared) if shared and rng.random() < 0.6 else folder / rng.choice(self.initial)
        # The few names below shared/ make conflicts frequent.
        target = folder / f"shared/d{rng.randrange(8)}/f{rng.randrange(8)}.txt"
        try:
            operation(path, target)
            self.done[operation.__name__] += 1
            print(time.strftime("%T"), operation.__name__, path, target, file=self.log)
        except OSError as error:
            if error.errno not in (errno.ENOENT, errno.EEXIST, errno.ENOTEMPTY):
                raise
        finally:
            self.outside.unlink(missing_ok=True)

    def save(self, data, path, flags):
        self.outside.write_bytes(data)
        rename(self.outside, path, flags)
        self.ledger.write(data, path)

    def create(self, _, target):
        target.parent.mkdir(parents=True, exist_ok=True)
        self.save(rng.randbytes(rng.choice(SIZES)), target, RENAME_NOREPLACE)

    def replace(self, path, _):
        old = path.read_bytes()
        offset = rng.randint(0, len(old))
        self.save(old[:offset] + rng.randbytes(32) + old[offset + rng.choice([0, 32]):], path, RENAME_EXCHANGE)
        self.ledger.discard(self.outside.read_bytes(), path)

    def append(self, path, _):
        with open(path, "r+b") as file:
            old, added = file.read(), rng.randbytes(32)
            file.write(added)
        self.ledger.discard(old, path)
        self.ledger.write(old + added, path)

    def move(self, path, target):
        rename(path, rng.choice([target, path.with_name(target.name)]), RENAME_NOREPLACE)

    def delete(self, path, _):
        path.rename(self.outside)
        self.ledger.discard(self.outside.read_bytes(), path)

    def chmod(self, path, _):
        path.chmod(path.stat().st_mode ^ 0o100)

    def move_directory(self, _, target):
        rename(target.parent, target.parent.with_name(f"d{rng.randrange(24)}"), RENAME_NOREPLACE)

    def delete_directory(self, _, target):
        for path in list(target.parent.iterdir()):
            self.delete(path, target)
        target.parent.rmdir()


class Client:
    def __init__(self, name, watches):
        self.folder = (exfat if disks[name] == "exfat" else work) / name
        self.log, self.watches = work / f"{name}.log", watches
        self.env = {**os.environ, "SKERRY_PORTABLE": "0" if disks[name] == "linux" else "1"}
        self.command = ["sync", "--device", name, str(self.folder), REMOTE]
        self.process = None

    def keep_running(self):
        if self.process and self.process.poll() is not None:
            # A single pass exits with 1 if files changed while it ran.
            require(not self.watches and self.process.returncode in (0, 1),
                    f"{self.folder.name}: exit code {self.process.returncode}\n{self.log.read_text()[-2000:]}")
            self.process = None
        if not self.process:
            with open(self.log, "a") as log:
                options = ["-v", "--watch"] if self.watches else ["-v"]
                self.process = subprocess.Popen([launcher, *self.command, *options], stdout=log, stderr=log,
                                                env=self.env)

    def edit(self, users):
        if not self.folder.is_relative_to(exfat):
            return users.change(self.folder)
        self.process.send_signal(signal.SIGSTOP)
        try:
            time.sleep(0.05)  # Lets a system call in progress end.
            return users.change(self.folder)
        finally:
            self.process.send_signal(signal.SIGCONT)

    def kill(self):
        if self.process:
            self.process.kill()
            self.process.wait()
            self.process = None

    def sync(self):
        """Runs a pass that must succeed, and returns whether it did anything."""
        report = json.loads(skerry(*self.command, "--json", env=self.env))
        totals = [report[key] for key in ("bytesUploaded", "bytesDownloaded", "conflicts")]
        return any([*totals, *report["uploaded"].values(), *report["downloaded"].values()])


def interrupt_first_pass(client, tree):
    deadline, changes = time.monotonic() + TIMEOUT, 0
    while changes < len(tree) // 3:
        client.keep_running()
        time.sleep(0.05)
        log = client.log.read_text()
        changes = len(re.findall(r"^(up|down) ", log, re.MULTILINE))
        require(time.monotonic() < deadline, f"the first pass stalled:\n{log[-2000:]}")
    client.kill()
    client.sync()
    different = differences(tree, client.folder)
    require(not different, f"differences after the first sync: {different}")
    print(f"{client.folder.name}: first pass killed after {changes} of {len(tree)} entries, then completed")


def kill_leader():
    node = skerry("dev", "kill", "leader:1", "--no-wait").split()[-1]
    print(f"killed the leader {node}")
    time.sleep(3)
    skerry("dev", "restart", node)


def edit_under_faults(clients, users):
    start, kills, failovers = time.monotonic(), 0, []
    victims, next_kill = itertools.cycle(clients), 5
    with ThreadPoolExecutor(1) as pool:
        while (elapsed := time.monotonic() - start) < seconds:
            for client in clients:
                client.keep_running()
                client.edit(users)
            if elapsed >= next_kill:
                next(victims).kill()
                kills += 1
                next_kill = elapsed + rng.uniform(2, 8)
            if elapsed >= 8 + 30 * len(failovers):
                failovers.append(pool.submit(kill_leader))
            time.sleep(rng.uniform(0, 0.2))
    for failover in failovers:
        failover.result()
    print(f"{kills} clients killed; " + ", ".join(f"{count} {name}" for name, count in users.done.most_common()))


def await_convergence(clients):
    """The watching clients get no help from single passes, whose full scans would hide a missed event."""
    deadline = time.monotonic() + TIMEOUT
    while different := differences(read_tree(clients[0].folder), *(client.folder for client in clients[1:])):
        require(time.monotonic() < deadline, f"no convergence in {TIMEOUT} s: {different}")
        for client in clients:
            client.keep_running()
        time.sleep(2)
    for client in clients:
        client.kill()
        require("\n\tat " not in client.log.read_text(), f"{client.log} contains a stack trace")
    # The last kills can leave work to recover, which takes one round to upload and one to download.
    if any([client.sync() for client in clients]):
        for client in clients:
            client.sync()
    print("the folders have converged")


def verify_idle(clients):
    for client in clients:
        before = {path: path.stat().st_ctime_ns for path in entries(client.folder)}
        require(not client.sync(), f"{client.folder}: a further pass reported changes")
        after = {path: path.stat().st_ctime_ns for path in entries(client.folder)}
        require(before == after, f"{client.folder}: a further pass modified files")
    print("a further pass does nothing")


def verify_uncontested(clients, users):
    """The ledger permits a conflict to undo a deletion or rename. Without conflicts, the result must be exact."""
    for _ in range(100):
        users.change(clients[0].folder)
    tree = read_tree(clients[0].folder)
    for client in clients:
        client.sync()
    skerry("get", "-r", REMOTE, str(work / "cluster"))
    different = differences(tree, work / "cluster", *(client.folder for client in clients))
    require(not different, f"differences after uncontested changes: {different}")
    print(f"after uncontested changes, the folders and the cluster hold the same {len(tree)} entries")


def mount_exfat(initial):
    """Also removes the initial files whose names exFAT cannot store."""
    seen = {}
    for path in sorted(entries(initial)):
        if path.exists() and (seen.setdefault(str(path).lower(), path) != path or re.search(r'[<>:"\\|?*]', path.name)):
            subprocess.run(["rm", "-r", path], check=True)
    exfat.mkdir()
    subprocess.run(["sh", "-ec", "truncate -s 4G image; mkfs.exfat -c 4K image; mount -t exfat-fuse -o loop image exfat"],
                   cwd=work, check=True, stdout=subprocess.DEVNULL)


def check(clients):
    folder = clients[0].folder
    tree = read_tree(folder)
    ledger = Ledger(tree)
    users = Users(ledger)
    for client in clients:
        interrupt_first_pass(client, tree)
    if sabotage:
        victim = users.initial.pop()
        (folder / victim).unlink()
        print(f"sabotage: deleted {victim}")
    edit_under_faults(clients, users)
    await_convergence(clients)
    verify_idle(clients)
    tree = read_tree(folder)
    ledger.verify(tree)
    copies = sum(".conflict-" in path for path in tree)
    require(copies, "the run produced no conflict; increase --seconds")
    print(f"{copies} conflict copies")
    verify_uncontested(clients, users)


os.umask(0o022)
signal.signal(signal.SIGTERM, lambda *_: sys.exit("terminated"))
all_clients = [Client("a", watches=True), Client("b", watches=True), Client("c", watches=False)]
try:
    if disks["c"] == "exfat":
        mount_exfat(all_clients[0].folder)
    check(all_clients)
finally:
    for each in all_clients:
        each.kill()
    if exfat.is_mount():
        subprocess.run(["umount", "-l", exfat], check=True)
