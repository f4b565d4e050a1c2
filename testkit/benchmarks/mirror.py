#!/usr/bin/env python3
"""Mirrors between two distant clusters with Skerry and with SeaweedFS's filer.sync, and prints medians and ranges.

Runs as root in two network namespaces that have only loopback interfaces. See README.md for what each section measures.
"""
import contextlib
import http.client
import itertools
import json
import os
import random
import re
import socket
import sys
import time
from concurrent.futures import ThreadPoolExecutor
from urllib.parse import quote

from harness import (CHECK_HELPERS, MIB, SKERRY, TIMEOUT, distant_site, generate_tree, generated_path, isolated, log_of,
                     memory_mib, parse_options, record, run, sizes, spawn, wait_for)

WEED = os.environ.get("WEED", "weed")
numbers = itertools.count()


class Mirror(contextlib.ExitStack):
    """A new directory at site a that is mirrored to site b. The service runs at site a."""

    def __init__(self):
        super().__init__()
        self.directory = f"m{next(numbers)}"

    def await_files(self, files):
        """Waits for a map from path to size at site b, and returns when the last missing file was first seen."""
        arrived = time.monotonic()
        for path in random.sample(list(files), len(files)):
            if self.size(path) != files[path]:
                wait_for(path, lambda: self.size(path) == files[path])
                arrived = time.monotonic()
        return arrived

    @contextlib.contextmanager
    def copying(self, metric, files):
        """Starts the service, and records how long the files take to arrive."""
        os.sync()
        start = time.monotonic()
        with self.service() as process:
            record(f"{metric}, s", self, self.await_files(files) - start)
            yield
            record(f"{metric}, service's peak RSS MiB", self, memory_mib(process, "VmHWM"))
            self.record_heap(metric)

    def record_heap(self, metric):
        """Records the heap usage of a service that reports it."""

    def verify(self, path, data):
        if self.read(path) != data:
            sys.exit(f"{self.name}: {path} differs")


class Skerry(Mirror):
    name = "skerry"
    distant_ports = 9500, 9501, 9510

    @staticmethod
    def command(site):
        return *enter[site], "env", f"SKERRY_DIR={scratch}/skerry-{site}", f"XDG_STATE_HOME={scratch}/{site}", SKERRY

    @classmethod
    def start_servers(cls, stack):
        for site, port in ("a", "9400"), ("b", "9500"):
            stack.enter_context(spawn(f"skerry-{site}", *cls.command(site), "server", "standalone", "--port", port))
            wait_for("the server", lambda: "is ready" in log_of(f"skerry-{site}").read_text())

    def load(self, tree):
        run(*self.command("a"), "namespace", "create", self.directory)
        run(*self.command("a"), "put", "-r", *tree.iterdir(), f"/{self.directory}")
        token = json.loads(run(*self.command("b"), "mirror", "token", self.directory, "--json"))["token"]
        run(*self.command("a"), "mirror", "create", self.directory, "--token", token)
        self.a, self.b = self.mount("a"), self.mount("b")

    def mount(self, site):
        root = scratch / f"{self.directory}-{site}"
        root.mkdir()
        arguments = "mount", "--foreground", "-o", "metadata_cache=0", f"/{self.directory}", root
        self.enter_context(spawn(f"mount-{site}", *self.command(site), *arguments))
        wait_for("the mount", root.is_mount)
        self.callback(run, "umount", "--lazy", root)
        return root

    def service(self):
        logging = f"SKERRY_JAVA_OPTS=-Xlog:gc:file={log_of('gc')}::filecount=0"
        return spawn("skerry-service", "env", logging, *self.command("a"), "mirror", "run", self.directory)

    def record_heap(self, metric):
        if used := re.findall(r"->(\d+)M", log_of("gc").read_text()):
            record(f"{metric}, service's peak heap after GC, MiB", self, max(map(int, used)))

    def settle(self):
        status = *self.command("b"), "mirror", "status", self.directory, "--json"
        wait_for("a recovery point", lambda: json.loads(run(*status))[0]["recoveryPoint"], 1)

    def write(self, path, data):
        (self.a / path).write_bytes(data)

    def read(self, path):
        return (self.b / path).read_bytes()

    def size(self, path):
        with contextlib.suppress(FileNotFoundError):
            return (self.b / path).stat().st_size


class SeaweedFs(Mirror):
    name = "seaweedfs"
    distant_ports = 8100, 8101, 8102, 18100, 18101, 18102

    @classmethod
    def start_servers(cls, stack):
        for site, port in ("a", 8000), ("b", 8100):
            home = scratch / f"weed-{site}"
            home.mkdir()
            stack.enter_context(spawn(
                home.name, *enter[site], WEED, "-logtostderr", "server", f"-dir={home}", "-ip=127.0.0.1", "-filer",
                "-master.telemetry=false", "-master.peers=none", "-volume.max=32", f"-filer.port={port}",
                f"-master.port={port + 1}", f"-volume.port={port + 2}", f"-filer.localSocket={home}.sock",
                "-volume.minFreeSpace=0"))  # see seaweedfs.sh
        for site in "ab":
            wait_for("the filer", lambda: cls().request(site, "PUT", "first", bytes(4096))[0].status == 201, 0.5)

    def request(self, site, method, path, body=None):
        with contextlib.closing(http.client.HTTPConnection("localhost")) as connection:
            connection.sock = socket.socket(socket.AF_UNIX)
            connection.sock.connect(f"{scratch}/weed-{site}.sock")
            connection.sock.settimeout(TIMEOUT)
            connection.request(method, quote(f"/{self.directory}/{path}"), body)
            response = connection.getresponse()
            return response, response.read()

    def load(self, tree):
        with ThreadPoolExecutor(8) as pool:
            list(pool.map(lambda path: self.write(path, (tree / path).read_bytes()), sizes(tree)))

    def service(self):
        return spawn("weed-service", WEED, "-logtostderr", "filer.sync", "-isActivePassive", "-a=127.0.0.1:8000",
                     "-b=127.0.0.1:8100", f"-a.path=/{self.directory}", f"-b.path=/{self.directory}",
                     f"-concurrency={options.peer_concurrency}")

    def settle(self):
        # filer.sync saves its position only on an event, at most every three seconds.
        time.sleep(3.5)
        self.write("checkpoint", b"x")
        self.await_files({"checkpoint": 1})
        time.sleep(0.5)

    def write(self, path, data):
        response, body = self.request("a", "PUT", path, data)
        if response.status != 201:
            sys.exit(f"{path}: {response.status} {body}")

    def read(self, path):
        return self.request("b", "GET", path)[1]

    def size(self, path):
        response, _ = self.request("b", "HEAD", path)
        return int(response.getheader("Content-Length", 0)) if response.status == 200 else None


def copy_tree(mirror, tree, label):
    files = sizes(tree)
    mirror.load(tree)
    with mirror.copying(f"initial copy, {label}", files):
        mirror.settle()
    for path in files:
        mirror.verify(path, (tree / path).read_bytes())
    return files


def initial():
    tree = scratch / "real"
    label = run(sys.executable, CHECK_HELPERS / "real-files.py", str(options.files), tree).strip()
    for system in systems * options.rounds:
        with system() as mirror:
            files = copy_tree(mirror, tree, label)
            # The new size differs from the old one, which makes the arrival visible.
            changes = {path: os.urandom(4096 + (files[path] == 4096)) for path in sorted(files)[::2]}
            with ThreadPoolExecutor(8) as pool:
                list(pool.map(mirror.write, changes, changes.values()))
            with mirror.copying(f"catch-up, {len(changes)} changes", {path: len(changes[path]) for path in changes}):
                for path, data in changes.items():
                    mirror.verify(path, data)


def stream():
    tree = scratch / "stream"
    tree.mkdir()
    (tree / "file").write_bytes(os.urandom(options.size_mib * MIB))
    for system in systems * options.rounds:
        with system() as mirror:
            copy_tree(mirror, tree, f"one file of {options.size_mib} MiB")


def measure_lag(mirror, count):
    """Overwrites files at a fixed rate and follows every tenth change. Sizes only grow, so they act as versions."""
    def change(number):
        path, size = generated_path(order[number % count]), 1024 + number // count
        mirror.write(path, os.urandom(size))
        acknowledged = time.monotonic()
        if number % 10 == 0 and number >= total // 4:
            samples.append(observers.submit(observe, path, size, acknowledged))

    def observe(path, size, acknowledged):
        wait_for(path, lambda: (mirror.size(path) or 0) >= size, 0.05)
        record(f"lag, {count} files, s", mirror, time.monotonic() - acknowledged)

    order, total, samples = random.sample(range(count), count), options.rate * options.seconds, []
    with ThreadPoolExecutor(32) as observers, ThreadPoolExecutor(8) as writers:
        start, changes = time.monotonic(), []
        for number in range(total):
            time.sleep(max(0, start + number / options.rate - time.monotonic()))
            changes.append(writers.submit(change, number))
        for task in changes:
            task.result()
        record(f"lag, {count} files, changes/s achieved", mirror, total / (time.monotonic() - start))
        for task in samples:
            task.result()


def lag_with(count, candidates):
    tree = generate_tree(scratch, count)
    sample = {generated_path(number): 200 for number in random.sample(range(count), min(count, 1000))}
    for system in candidates:
        with system() as mirror:
            mirror.load(tree)
            with mirror.copying(f"initial copy, {count} small files", sample):
                mirror.settle()
                measure_lag(mirror, count)


def lag():
    lag_with(options.small_files, systems)


def large():
    lag_with(options.large_files, systems[:1])


SECTIONS = {section.__name__: section for section in (lag, initial, stream, large)}
options = parse_options(__doc__, list(SECTIONS), ["skerry", "seaweedfs"], [
    ("millis", 50, "round-trip time between the sites"),
    ("files", 4000, "real files in the initial copy; half of them change before the catch-up"),
    ("size-mib", 256, "size of the file in the stream section"),
    ("small-files", 1000, "files in the lag section"),
    ("large-files", 200_000, "files in the large section, which runs only the first of the systems"),
    ("rate", 50, "changes per second while the lag is measured"),
    ("seconds", 60, "duration of those changes; the first quarter is not recorded"),
    ("rounds", 1, "rounds of the initial and stream sections"),
    ("peer-concurrency", 32, "files that filer.sync copies at once; 32 is its default"),
])
systems = [dict(skerry=Skerry, seaweedfs=SeaweedFs)[name] for name in dict.fromkeys(options.systems)]
programs = ["nsenter", *(SKERRY if it is Skerry else WEED for it in systems)]
with isolated(programs, warm="skerry" in options.systems and not options.no_warm) as (servers, scratch):
    ports = [str(port) for it in systems for port in it.distant_ports]
    enter = dict(a=(), b=servers.enter_context(distant_site("link", options.millis, ports)))
    for each in systems:
        each.start_servers(servers)
    for section_name in dict.fromkeys(options.sections):
        SECTIONS[section_name]()
