"""The users' work, and the record of what was acknowledged. The record never takes a value from the cluster."""
import collections
import ctypes
import dataclasses
import hashlib
import itertools
import logging
import os
import socket
import subprocess
import threading

from installation import GATEWAY, curl_s3, read_tree
from machines import Failure, require

# Inline files, small chunks, chunks that are erasure-coded, and a file of two chunks.
SIZES = [100] * 60 + [20_000] * 30 + [70_000] * 50 + [300_000] * 30 + [1_500_000] * 12 + [18_000_000]
MAX_FILES, RECENT_FILES, FILES_PER_DIRECTORY, MAX_NOTES = 600, 30, 100, 100
AT_FDCWD, RENAME_NOREPLACE, RENAME_EXCHANGE = -100, 1, 2

log = logging.getLogger()
acknowledged, errors, totals = collections.Counter(), collections.Counter(), collections.Counter()


class Unacknowledged(Exception):
    """The operation may have taken effect, or may still do so."""


class NotSent(Unacknowledged):
    pass


def describe(content):
    return "nothing" if content is None else f"{len(content)} bytes {hashlib.sha256(content).hexdigest()[:8]}"


class Interface:
    def __str__(self):
        return self.name

    def __call__(self, operation, *arguments, data=b""):
        try:
            result = self.send(operation, *map(str, arguments), data=data)
        except Unacknowledged as error:
            errors[f"{self.name}: {error}"] += not isinstance(error, NotSent)
            log.info("%s: %s %s failed: %s", self, operation, arguments, error)
            raise
        if operation == "read":
            totals["reads"] += 1
            result = result[1:] if result else None
        else:
            acknowledged[self.name] += 1
            totals["bytes"] += len(data)
        log.info("%s: %s %s, %s", self, operation, arguments, describe(result if operation == "read" else data))
        return result


class Program(Interface):
    """Uses a mount or the library on the check's behalf.

    A request is a line with the operation and its arguments, and then data until the end of the stream. The response is
    the line `error REASON`, or the line `ok LENGTH` and the result. A read returns `+` and the contents, or nothing.
    """

    def __init__(self, name, *operations):
        self.name = name
        self.operations = ["write", "patch", "punch", "append", "truncate", "copy", "rename", "delete", *operations]

    def send(self, *words, data):
        with socket.socket(socket.AF_UNIX) as connection:
            if connection.connect_ex(f"{self.name}.socket") != 0:
                raise NotSent("not running")
            try:
                connection.sendall(" ".join(words).encode() + b"\n" + data)
                connection.shutdown(socket.SHUT_WR)
                with connection.makefile("rb") as response:
                    status, result = response.readline().decode().strip(), response.read()
            except ConnectionError:
                status, result = "", b""
        if status != f"ok {len(result)}":
            reason = status.removeprefix("error ") if status.startswith("error ") else "no response"
            raise (NotSent if reason == "not mounted" else Unacknowledged)(reason)
        return result


class S3(Interface):
    name, operations = "s3", ["write", "write", "copy", "delete"]
    CONNECTION_REFUSED = 7

    def __init__(self, key):
        self.key = key

    def send(self, operation, *paths, data):
        source, target = (path.replace("/work/", "/", 1) for path in (paths[0], paths[-1]))
        options = {"read": [], "write": ["--request", "PUT", "--data-binary", "@-"], "delete": ["--request", "DELETE"],
                   "copy": ["--request", "PUT", "--header", f"x-amz-copy-source: {source}"]}[operation]
        command = *curl_s3(self.key), *options, "--write-out", "%{http_code}", f"http://{GATEWAY}{target}"
        result = subprocess.run(command, input=data, capture_output=True)
        body, status = result.stdout[:-3], int(result.stdout[-3:])
        if result.returncode != 0:
            raise (NotSent if result.returncode == self.CONNECTION_REFUSED else Unacknowledged)("no complete response")
        if operation == "read" and (status == 200 or b"NoSuchKey" in body):
            return b"+" + body if status == 200 else b""
        if status >= 300 or b"<Error>" in body:
            raise Unacknowledged(body.partition(b"<Code>")[2].partition(b"<")[0].decode() or status)
        return b""


@dataclasses.dataclass(frozen=True)
class File:
    """The states that a file may have, as pairs of a name and contents (None if there is no file).

    An unacknowledged operation leaves two. The file is then only read, because the operation can take effect later. If
    it was a write in place, it can also take effect in part.
    """

    states: tuple
    in_place: bool = False

    def allows(self, read):
        if any(read(name) == content for name, content in self.states):
            return True
        if not self.in_place or (found := read(self.states[0][0])) is None:
            return False
        before, after = (content for _, content in self.states)
        return len(before) <= len(found) <= len(after) and all(
            byte in pair for byte, pair in zip(found, itertools.zip_longest(before, after, fillvalue=0)))

    def verify(self, read, where):
        found = {}

        def read_once(name):
            return found[name] if name in found else found.setdefault(name, read(name))

        require(self.allows(read_once), f"{where} has "
                + " and ".join(f"{describe(content)} as {name}" for name, content in found.items())
                + "; the ledger has " + " or ".join(f"{describe(content)} as {name}" for name, content in self.states))


class Files:
    """A tree whose files pass between users. Each is read through a random interface before its next change."""

    def __init__(self, root, interfaces):
        self.root, self.interfaces = root, interfaces
        self.files, self.busy, self.lock, self.numbers = {}, set(), threading.Lock(), itertools.count()

    def new_name(self):
        number = next(self.numbers)
        return number, f"{self.root}/{number // FILES_PER_DIRECTORY}/{number}"

    def step(self, rng, writer):
        with self.lock:
            idle = [key for key in self.files if key not in self.busy]
            is_full = len(idle) >= MAX_FILES
            if not idle or not is_full and rng.random() < 0.2:
                key = None
            else:
                self.busy.add(key := rng.choice(idle[-RECENT_FILES:] if rng.random() < 0.8 else idle))
        if key is None:
            key, name = self.new_name()
            data = rng.randbytes(rng.choice(SIZES))
            return self.record(key, (name, None), (name, data), lambda: writer("write", name, data=data))
        try:
            reader, file = rng.choice(self.interfaces), self.files[key]
            file.verify(lambda name: reader("read", name), reader)
            if len(file.states) == 1:
                operation = "delete" if is_full and rng.random() < 0.2 else rng.choice(writer.operations)
                self.change(rng, writer, key, operation)
        finally:
            self.busy.remove(key)

    def change(self, rng, writer, key, operation):
        ((name, old),) = self.files[key].states
        target, arguments, data, offset = name, [], rng.randbytes(rng.randint(1, 100_000)), rng.randrange(len(old))
        before = name, old
        if operation == "write":
            new = data = rng.randbytes(rng.choice(SIZES))
        elif operation == "append":
            new = old + data
        elif operation == "truncate":
            arguments = [size := rng.randint(1, len(old) + 100_000)]
            new, data = old[:size].ljust(size, b"\0"), b""
        elif operation == "delete":
            new, data = None, b""
        elif operation in ("copy", "rename"):
            number, target = self.new_name()
            new, arguments, data = old, [target], b""
            if operation == "copy":
                key, before = number, (target, None)
        else:
            data = data if operation == "patch" else data[:len(old) - offset]
            data = bytes(len(data)) if operation == "punch" else data
            new, arguments = old[:offset] + data + old[offset + len(data):], [offset]
        in_place = operation in ("append", "patch", "patch_mapped", "punch")
        self.record(key, before, (target, new), lambda: writer(operation, name, *arguments, data=data), in_place)
        if operation in ("delete", "rename"):
            reader = rng.choice(self.interfaces)
            File(((name, None),)).verify(lambda it: reader("read", it), reader)

    def record(self, key, before, after, operation, in_place=False):
        try:
            operation()
            self.store(key, File((after,)) if after[1] is not None else None)
        except Unacknowledged as error:
            if not isinstance(error, NotSent):
                self.store(key, File((before, after), in_place))
            raise

    def store(self, key, file):
        with self.lock:
            if file:
                self.files[key] = file
            else:
                del self.files[key]

    def expectation(self):
        files = list(self.files.values())

        def compare(tree, where):
            for file in files:
                file.verify(tree.get, where)
            known = {name for file in files for name, _ in file.states}
            extra = [it for it in tree if it.startswith(self.root) and it not in known and not it.endswith(".tmp")]
            require(not extra, f"{where} has files that were deleted or renamed: {extra[:10]}")

        return compare


class Journal:
    """One file to which all users append. It must hold each acknowledged record, and no record twice."""

    PATH, RECORD_BYTES = "/team/work/journal", 16

    def __init__(self, creator):
        self.attempted, self.acknowledged = set(), set()
        creator("write", self.PATH)

    def step(self, rng, writer):
        self.attempted.add(record := rng.randbytes(self.RECORD_BYTES))
        writer("append", self.PATH, data=record)
        self.acknowledged.add(record)

    def expectation(self):
        required = set(self.acknowledged)

        def compare(tree, where):
            content = tree.get(self.PATH, b"")
            records = [content[at:at + self.RECORD_BYTES] for at in range(0, len(content), self.RECORD_BYTES)]
            found = set(records)
            require(required <= found <= self.attempted and len(found) == len(records),
                    f"the journal in {where} lacks {len(required - found)} records, repeats {len(records) - len(found)}"
                    f" and has {len(found - self.attempted)} unknown ones")

        return compare


class Counter:
    """One number that all users increment under a lock. No two may obtain the same value."""

    PATH = "/team/work/counter"

    def __init__(self, creator):
        self.attempts, self.values, self.highest, self.lock = 0, set(), 0, threading.Lock()
        creator("write", self.PATH, data=bytes(8))

    def step(self, _, writer):
        with self.lock:
            self.attempts += 1
            floor = self.highest
        value = int.from_bytes(writer("increment", self.PATH), "big")
        with self.lock:
            require(floor < value <= self.attempts and value not in self.values,
                    f"{writer} raised the counter to {value}, but it had been {self.highest}")
            self.values.add(value)
            self.highest = max(self.highest, value)

    def expectation(self):
        lowest, highest = self.highest, self.attempts

        def compare(tree, where):
            value = int.from_bytes(tree.get(self.PATH, b""), "big")
            require(lowest <= value <= highest, f"the counter in {where} is {value}, but {lowest} was acknowledged")

        return compare


class Notes:
    """A folder that two laptops edit, often in conflict. Contents may disappear only when a user replaces them."""

    ROOT = "/team/work/notes/"

    def __init__(self, laptops):
        self.laptops, self.written, self.required = laptops, set(), set()
        self.renameat2 = ctypes.CDLL(None, use_errno=True).renameat2

    def move(self, source, target, flags):
        if self.renameat2(AT_FDCWD, bytes(source), AT_FDCWD, bytes(target), flags) != 0:
            raise OSError(ctypes.get_errno(), os.strerror(ctypes.get_errno()))

    def step(self, rng, laptop):
        if laptop.disk.lock.acquire(blocking=False):
            try:
                self.edit(rng, laptop, laptop.disk.directory / "notes", laptop.disk.directory / "drafts/draft")
                acknowledged[laptop.name] += 1
            except OSError as error:  # the disk is full, or sync has just moved the file
                log.info("%s: %s", laptop, error)
            finally:
                laptop.disk.lock.release()

    def edit(self, rng, laptop, folder, draft):
        """Exchanges files atomically, to learn exactly which contents the user has replaced."""
        paths = sorted(folder.glob("[0-9]/*"))
        new = folder / f"{rng.randrange(4)}/{rng.randrange(1 << 32):x}"
        path = rng.choice(paths[:5] if rng.random() < 0.1 else paths) if len(paths) >= 20 else new
        operation = rng.choice(["replace"] * 4 + ["rename", "delete", "delete" if len(paths) > MAX_NOTES else "create"])
        operation = "create" if path == new else operation
        new.parent.mkdir(exist_ok=True)
        data = rng.randbytes(rng.choice(SIZES[:-1]))
        if operation == "rename":
            self.move(path, new, RENAME_NOREPLACE)
        elif operation == "delete":
            path.rename(draft)
        else:
            self.written.add(digest := describe(data))
            draft.unlink(missing_ok=True)
            with open(draft, "wb") as file:
                file.write(data)
                file.flush()
                os.fsync(file.fileno())
            self.move(draft, *((new, RENAME_NOREPLACE) if operation == "create" else (path, RENAME_EXCHANGE)))
            self.required.add(digest)
        if operation in ("delete", "replace"):
            self.required.discard(removed := describe(draft.read_bytes()))
            log.info("%s: removed %s", laptop, removed)
        log.info("%s: %s %s (%s), %s", laptop, operation, path.name, new.name, describe(data))
        for directory in folder, path.parent, new.parent:
            descriptor = os.open(directory, os.O_RDONLY)
            try:
                os.fsync(descriptor)
            finally:
                os.close(descriptor)

    def expectation(self):
        """Fails while the laptops differ."""
        try:
            first, second = (read_tree(laptop.disk.directory / "notes") for laptop in self.laptops)
        except OSError as error:
            raise Failure(error) from None
        require(first == second, f"the laptops differ in {sorted(dict(first.items() ^ second.items()))}")
        found = set(map(describe, first.values()))
        require(self.required <= found <= self.written,
                f"the laptops have lost {self.required - found}, and have the unknown {found - self.written}")

        def compare(tree, where):
            notes = {name.removeprefix(self.ROOT): it for name, it in tree.items() if name.startswith(self.ROOT)}
            different = sorted(dict(notes.items() ^ first.items()))
            require(not different, f"{where} differs from the laptops in {different[:10]}")

        return compare
