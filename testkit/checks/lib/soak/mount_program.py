"""Performs the ledger's operations on a mount. See ledger.Program for the protocol.

Usage: mount_program.py SOCKET MOUNT_POINT close|fsync
"""
import contextlib
import errno
import fcntl
import os
import socketserver
import subprocess
import sys
import uuid
from pathlib import Path

address, mount_point, needs_fsync = sys.argv[1], Path(sys.argv[2]), sys.argv[3] == "fsync"


class Operations:
    def __init__(self, root, data):
        self.root, self.data = root, data

    def resolve(self, path):
        return self.root.joinpath(*Path(path).parts[3:])

    @contextlib.contextmanager
    def writing(self, path, mode):
        with open(path, mode) as file:
            yield file
            file.flush()
            if needs_fsync:
                os.fsync(file.fileno())

    def sync_directory(self, path):
        if needs_fsync:
            descriptor = os.open(path.parent, os.O_RDONLY)
            try:
                os.fsync(descriptor)
            finally:
                os.close(descriptor)

    def move(self, source, target):
        target.parent.mkdir(parents=True, exist_ok=True)
        source.rename(target)
        self.sync_directory(target)

    def temporary(self, path):
        path.parent.mkdir(parents=True, exist_ok=True)
        return path.with_name(f"{uuid.uuid4()}.tmp")

    def read(self, path):
        with contextlib.suppress(FileNotFoundError):
            return b"+" + self.resolve(path).read_bytes()

    def write(self, path):
        staged = self.temporary(self.resolve(path))
        with self.writing(staged, "wb") as file:
            file.write(self.data)
        self.move(staged, self.resolve(path))

    def patch(self, path, offset):
        with self.writing(self.resolve(path), "r+b") as file:
            file.seek(int(offset))
            file.write(self.data)

    def patch_mapped(self, path, offset):
        """Runs in a child process, which a failed page fault would kill."""
        script = ("import mmap, sys; file = open(sys.argv[1], 'r+b'); pages = mmap.mmap(file.fileno(), 0);"
                  "pages.seek(int(sys.argv[2])); pages.write(sys.stdin.buffer.read()); pages.flush()")
        self.call(sys.executable, "-c", script, self.resolve(path), offset)

    def punch(self, path, offset):
        self.call("fallocate", "--punch-hole", "-o", offset, "-l", str(len(self.data)), self.resolve(path))
        self.sync_directory(self.resolve(path))

    def call(self, *command):
        if subprocess.run(command, input=self.data, capture_output=True).returncode != 0:
            raise OSError(errno.EIO, "a child process failed")

    def append(self, path):
        with self.writing(self.resolve(path), "ab") as file:
            file.write(self.data)

    def truncate(self, path, size):
        with self.writing(self.resolve(path), "r+b") as file:
            file.truncate(int(size))

    def copy(self, source, target):
        staged = self.temporary(self.resolve(target))
        self.call("cp", "--reflink=auto", self.resolve(source), staged)
        self.move(staged, self.resolve(target))

    def rename(self, source, target):
        self.move(self.resolve(source), self.resolve(target))

    def delete(self, path):
        self.resolve(path).unlink()
        self.sync_directory(self.resolve(path))

    def increment(self, path):
        with open(self.resolve(path), "r+b", buffering=0) as file:
            fcntl.lockf(file, fcntl.LOCK_EX)
            value = (int.from_bytes(os.pread(file.fileno(), 8, 0), "big") + 1).to_bytes(8, "big")
            os.pwrite(file.fileno(), value, 0)
            os.fsync(file.fileno())
        return value


class Handler(socketserver.StreamRequestHandler):
    def handle(self):
        operation, *arguments = self.rfile.readline().decode().split()
        data = self.rfile.read()
        try:
            # Keeps the operation on this mount, even if it dies and the directory below it appears.
            with contextlib.ExitStack() as stack:
                stack.callback(os.close, root := os.open(mount_point, os.O_PATH))
                if os.fstat(root).st_dev == mount_point.parent.stat().st_dev:
                    raise OSError(errno.ENOTCONN, "not mounted")
                result = getattr(Operations(Path(f"/proc/{os.getpid()}/fd/{root}"), data), operation)(*arguments) or b""
            self.wfile.write(b"ok %d\n%b" % (len(result), result))
        except OSError as error:
            self.wfile.write(f"error {error.strerror}\n".encode())


socketserver.ThreadingUnixStreamServer(address, Handler).serve_forever()
