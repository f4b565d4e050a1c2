"""Processes that behave like separate machines: each has its own clock and network links, and can have its own disk."""
import contextlib
import fcntl
import glob
import os
import re
import struct
import subprocess
import threading
import time
from pathlib import Path

TIMEOUT = 420
EXT4_IOC_SHUTDOWN, EXT4_GOING_FLAGS_NOLOGFLUSH = 0x8004587D, 2
# Each process runs with a group ID of its own, by which the firewall recognizes its sockets.
FIRST_GROUP, GROUPS = 60_000, 31
# A server may stop for these reasons. It must then start again without an operator.
EXPECTED_EXIT = re.compile(r"clock|No space left| is full|free space")

cleanup = contextlib.ExitStack()
stopping = threading.Event()
failures = []


class Failure(Exception):
    pass


def require(condition, message):
    if not condition:
        raise Failure(message)


def background(function, *arguments):
    """Runs a function on a new thread. Its exception ends the check."""
    def call():
        try:
            function(*arguments)
        except Exception as error:
            failures.append(error)

    thread = threading.Thread(target=call, daemon=True)
    thread.start()
    return thread


def sleep(seconds):
    """Raises the first failure of any thread."""
    stopping.wait(seconds)
    if failures:
        raise failures[0]
    require(not stopping.is_set(), "stopped")


def retry(function, interval=2):
    """Repeats a function until it raises no Failure, and returns its result."""
    deadline = time.monotonic() + TIMEOUT
    while True:
        try:
            return function()
        except Failure as failure:
            require(time.monotonic() < deadline, f"still after {TIMEOUT} s: {failure}")
        sleep(interval)


def run(*command, input="", accept=None, **options):
    """Returns the output of a command. `accept` is a pattern for errors that count as success."""
    try:
        result = subprocess.run(command, input=input, capture_output=True, text=True, timeout=TIMEOUT, **options)
    except subprocess.TimeoutExpired as error:
        raise Failure(error) from None
    require(result.returncode == 0 or accept is not None and re.search(accept, result.stderr),
            f"{' '.join(map(str, command))[-200:]}: {(result.stdout + result.stderr).strip()[-3000:]}")
    return result.stdout


class Network:
    """Marks each connection with one bit for either end, and drops the packets of those that a fault has cut."""

    def __init__(self):
        self.free, self.cuts, self.lock = list(range(GROUPS)), [], threading.Lock()
        marks = "".join(f"meta skgid {FIRST_GROUP + bit} ct mark set ct mark | {1 << bit}\n" for bit in self.free)
        run("nft", "-f", "-", input=f"""table inet soak {{
            chain marks {{ type filter hook output priority 0; {marks} }}
            chain cuts {{ type filter hook input priority 0; }}
        }}""")

    def update(self, change, mask):
        with self.lock:
            change(mask)
            rules = "".join(f"add rule inet soak cuts ct mark & {it} == {it} drop\n" for it in self.cuts)
            run("nft", "-f", "-", input=f"flush chain inet soak cuts\n{rules}")

    @contextlib.contextmanager
    def cut(self, *machines):
        """Isolates one machine, or cuts only the link between two."""
        mask = sum(1 << machine.bit for machine in machines)
        self.update(self.cuts.append, mask)
        yield
        self.update(self.cuts.remove, mask)


class Disk:
    """An ext4 file system in a sparse file."""

    def __init__(self, directory):
        self.directory, self.image = directory, directory.with_suffix(".image")
        self.lock = threading.Lock()  # excludes a power cut while the check itself has files open
        directory.mkdir(parents=True, exist_ok=True)
        with open(self.image, "wb") as image:
            image.truncate(6 << 30)
        run("mkfs.ext4", "-q", "-m", "0", "-E", "lazy_itable_init,lazy_journal_init", "-N", "65536", self.image)
        self.mount()
        cleanup.callback(self.discard)

    def mount(self):
        run("mount", "-o", "loop,discard,noinit_itable", self.image, self.directory)

    def discard(self):
        subprocess.run(["umount", "--lazy", self.directory], capture_output=True)
        self.image.unlink(missing_ok=True)

    def lose_power(self):
        """Fails all further I/O, and loses what was not synced."""
        descriptor = os.open(self.directory, os.O_RDONLY)
        fcntl.ioctl(descriptor, EXT4_IOC_SHUTDOWN, struct.pack("I", EXT4_GOING_FLAGS_NOLOGFLUSH))
        os.close(descriptor)

    def power_on(self):
        retry(lambda: run("umount", self.directory))
        self.mount()


class Machine:
    """A process that is started again when it exits, as by systemd."""

    def __init__(self, name, command, environment, disk=None, mount_point=None):
        self.name, self.command, self.disk, self.mount_point = name, command, disk, mount_point
        self.log, self.clock = Path(f"{name}.log").absolute(), Path(f"{name}.clock").absolute()
        self.bit, self.lock, self.process, self.exits = network.free.pop(0), threading.Lock(), None, 0
        self.group, self.may_exit = FIRST_GROUP + self.bit, False
        self.set_clock(0)
        self.environment = dict(
            environment, LD_PRELOAD=glob.glob("/usr/lib/*/faketime/libfaketimeMT.so.1")[0],
            FAKETIME_TIMESTAMP_FILE=self.clock, FAKETIME_CACHE_DURATION="1", FAKETIME_DONT_FAKE_MONOTONIC="1",
            FAKETIME_FORCE_MONOTONIC_FIX="0", NO_FAKE_STAT="1")
        self.start()
        cleanup.callback(self.kill)
        background(self.supervise)

    def __str__(self):
        return self.name

    def set_clock(self, offset_seconds):
        self.clock.with_suffix(".new").write_text(f"{offset_seconds:+}s\n")
        self.clock.with_suffix(".new").rename(self.clock)

    def start(self):
        with open(self.log, "a") as log:
            self.log_offset = log.tell()
            self.process = subprocess.Popen(self.command, env=self.environment, group=self.group,
                                            stdin=subprocess.DEVNULL, stdout=log, stderr=log)

    def kill(self):
        """The process stays down until it is started."""
        with self.lock:
            process, self.process = self.process, None
        if process:
            process.kill()
            process.wait()
        if self.mount_point:
            subprocess.run(["umount", "--lazy", "--no-canonicalize", self.mount_point], capture_output=True)

    def remove(self):
        self.kill()
        self.disk.discard()
        network.free.append(self.bit)

    def supervise(self):
        while not stopping.wait(3):
            with self.lock:
                if self.process and self.process.poll() is not None and not self.may_exit:
                    log = self.log.read_bytes()[self.log_offset:].decode(errors="replace")
                    reason = log[log.rfind("fatal error"):][:1500] if "fatal error" in log else log[-1500:]
                    require(EXPECTED_EXIT.search(reason), f"{self} exited with {self.process.returncode}: {reason}")
                    self.exits += 1
                    self.start()


network = Network()
