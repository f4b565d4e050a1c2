#!/usr/bin/env python3
"""Synchronizes one folder to another with Skerry, Syncthing and Unison, and prints medians and ranges.

Runs as root in a network namespace that has only a loopback interface. See README.md for what each section measures.
"""
import contextlib
import copy
import functools
import http.client
import json
import os
import random
import shutil
import sys
import tempfile
import time
from pathlib import Path
from xml.etree import ElementTree

from harness import (CHECK_HELPERS, MIB, SKERRY, TIMEOUT, build_caches, distant_site, generate_tree, generated_path,
                     isolated, log_of, measure, memory_mib, parse_options, record, run, sizes, spawn, wait_for)

SERVER_PORTS = dict(skerry=9400, baseline=9500, portable=9600)


def loopback_mib():
    return int(Path("/proc/net/dev").read_text().split("lo:")[1].split()[0]) / MIB


def cpu_seconds(process):
    fields = Path(f"/proc/{process.pid}/stat").read_text().rsplit(")", 1)[1].split()
    return (int(fields[11]) + int(fields[12])) / os.sysconf("SC_CLK_TCK")


def launcher(build):
    program = options.baseline / "bin/skerry" if build == "baseline" else SKERRY
    return ("env", f"SKERRY_DIR={scratch}/server-{build}", f"XDG_STATE_HOME={scratch}/state-{build}",
            f"SKERRY_PORTABLE={int(build == 'portable')}", program)


class Pair(contextlib.ExitStack):
    """Two new folders, a and b, whose files are in data/. Leaving the context verifies and removes them."""

    def __init__(self, distant=()):
        """distant is the command prefix for one end of the connections: Skerry's clients, or a peer's folder b."""
        super().__init__()
        self.distant = distant
        self.home = Path(tempfile.mkdtemp(dir=scratch))
        self.callback(shutil.rmtree, self.home)
        self.a, self.b = self.folders = self.home / "a", self.home / "b"
        self.watchers = []
        for folder in self.folders:
            folder.mkdir()

    def __exit__(self, failure, *details):
        try:
            if not failure:
                run("diff", "-rq", self.a / "data", self.b / "data")
        finally:
            super().__exit__(failure, *details)

    def start(self):
        """Starts any background processes and waits until they are idle."""

    def propagate(self, files):
        """Returns when b has the given files, a map from path to size."""
        for path, size in files.items():
            wait_for(path, lambda: (self.b / "data" / path).stat().st_size == size, 0.02)

    def preload(self, tree):
        """Starts with a tree in sync, by the fastest means."""
        for folder in self.folders:
            run("cp", "-a", tree, folder / "data")
        self.start()


class Skerry(Pair):
    name = build = "skerry"

    def command(self, folder):
        return (*self.distant, *launcher(self.build), "sync", "--json", "--device", folder.name, folder,
                f"/demo/{self.home.name}")

    def sync(self, folder=None):
        return json.loads(run(*self.command(folder or self.a)))

    def propagate(self, files):
        for folder in self.folders:
            self.sync(folder)

    def preload(self, tree):
        run("cp", "-a", tree, self.a / "data")
        self.propagate({})

    def watch(self):
        for folder in self.folders:
            name = f"{self.build}-{folder.name}"
            self.watchers.append(self.enter_context(spawn(name, *self.command(folder), "--watch")))
            wait_for(name, lambda: "bytesUploaded" in log_of(name).read_text())


class WatchingSkerry(Skerry):
    name = "skerry --watch"
    start = Skerry.watch
    propagate = Pair.propagate


class Baseline(Skerry):
    name = build = "baseline"


class Portable(Skerry):
    name = build = "portable"


class WatchingBaseline(WatchingSkerry):
    name, build = "baseline --watch", "baseline"


class Unison(Pair):
    name = "unison"

    def start(self):
        self.enter_context(spawn("unison", *self.distant, "unison", "-socket", "23000", "-listen", "127.0.0.1"))
        wait_for("unison", lambda: run(*self.distant, "ss", "-Hltn", "sport = 23000"))
        self.sync()

    def sync(self):
        run("unison", self.a, f"socket://127.0.0.1:23000/{self.b}", "-batch", "-silent", "-times", "-log=false")

    def propagate(self, files):
        self.sync()


class Syncthing(Pair):
    name = "syncthing"
    OPTIONS = dict(globalAnnounceEnabled="false", localAnnounceEnabled="false", relaysEnabled="false",
                   natEnabled="false", stunKeepaliveStartS="0", autoUpgradeIntervalH="0", urAccepted="-1",
                   crashReportingEnabled="false", startBrowser="false", setLowPriority="false",
                   reconnectionIntervalS="5")

    def start(self):
        homes = [self.home / f"config-{side}" for side in (0, 1)]
        self.ids = []
        for home in homes:
            run("syncthing", "generate", "--home", home, "--no-default-folder", "--skip-port-probing")
            self.ids.append(ElementTree.parse(home / "config.xml").find("device").get("id"))
        for side, home in enumerate(homes):
            self.configure(side, home / "config.xml")
            # STMONITORED omits the supervising parent process.
            command = "env", "STMONITORED=yes", "syncthing", "serve", "--home", home, "--no-upgrade", "--no-restart"
            self.watchers.append(self.enter_context(spawn(f"syncthing-{side}", *self.distant * side, *command)))
            wait_for("syncthing", lambda: self.request(side, "GET", "system/ping"))
        for _ in range(3):  # it is also idle between two batches of index updates
            time.sleep(0.5)
            wait_for("syncthing to be idle", lambda: self.is_idle(0) and self.is_idle(1), 0.5)

    def configure(self, side, file):
        config = ElementTree.parse(file)
        root = config.getroot()
        for name, value in dict(self.OPTIONS, listenAddress=f"tcp://127.0.0.1:{22000 + side}").items():
            root.find(f"options/{name}").text = value
        root.find("gui/address").text = f"127.0.0.1:{8384 + side}"
        root.find("gui/apikey").text = self.home.name
        peer = copy.deepcopy(root.find("device"))
        peer.set("id", self.ids[1 - side])
        peer.find("address").text = f"tcp://127.0.0.1:{22001 - side}"
        folder = copy.deepcopy(root.find("defaults/folder"))
        folder.attrib.update(id="f", path=str(self.folders[side]), fsWatcherEnabled="true", fsWatcherDelayS="1")
        ElementTree.SubElement(folder, "device", id=self.ids[1 - side])
        root.extend([peer, folder])
        config.write(file)

    def request(self, side, method, path):
        with contextlib.closing(http.client.HTTPConnection("127.0.0.1", 8384 + side, timeout=TIMEOUT)) as connection:
            connection.request(method, "/rest/" + path, headers={"X-API-Key": self.home.name})
            return json.loads(connection.getresponse().read() or "{}")

    def is_idle(self, side):
        peer = self.ids[1 - side]
        status = self.request(side, "GET", "db/status?folder=f")
        return (self.request(side, "GET", "system/connections")["connections"][peer]["connected"]
                and status["state"] == "idle" and status["needTotalItems"] == 0
                and self.request(side, "GET", f"db/completion?folder=f&device={peer}")["needItems"] == 0)

    def propagate(self, files):
        self.request(0, "POST", "db/scan?folder=f")  # avoids the watcher's delay
        super().propagate(files)


def selected(*systems):
    return [system for system in systems if system.name.split()[0] in options.systems]


def measure_saves(pair, count):
    for _ in range(options.saves):
        time.sleep(random.uniform(0.5, 1.5))  # avoids locking to the phase of a timer
        number, data = random.randrange(count), os.urandom(4096)
        path = f"data/{generated_path(number)}"
        with measure(f"save to arrival, {count} files, s", pair):
            (pair.a / path).write_bytes(data)
            wait_for(path, lambda: (pair.b / path).read_bytes() == data, 0.005)


def measure_idle(pair, count):
    time.sleep(options.idle_seconds)
    before = {process: cpu_seconds(process) for process in pair.watchers}
    time.sleep(options.idle_seconds)
    for process in pair.watchers:
        percent = 100 * (cpu_seconds(process) - before[process]) / options.idle_seconds
        record(f"watching {count} files, % of a core", pair, percent)
        record(f"watching {count} files, RSS MiB", pair, memory_mib(process, "VmRSS"))
        record(f"watching {count} files, peak RSS MiB", pair, memory_mib(process, "VmHWM"))


@functools.cache
def real_tree():
    tree = scratch / "real"
    return tree, run(sys.executable, CHECK_HELPERS / "real-files.py", str(options.files), tree).strip()


def first_sync(pair, title):
    tree, size = real_tree()
    files = sizes(tree)
    with pair:
        run("cp", "-a", tree, pair.home / "new")
        pair.start()
        os.sync()
        with measure(f"{title}, {size}, s", pair):
            (pair.home / "new").rename(pair.a / "data")
            if type(pair) not in (Skerry, Baseline, Portable):
                pair.propagate(files)
                return
            for folder, way in zip(pair.folders, ("upload", "download")):
                with measure(f"{title}, {way} alone, s", pair):
                    pair.sync(folder)


def first():
    for system in selected(Skerry, Baseline, Portable):
        first_sync(system(), "first sync, cold server")
    for _ in range(options.rounds):
        for system in selected(Skerry, Baseline, Portable, Syncthing, WatchingSkerry, WatchingBaseline, Unison):
            first_sync(system(), "first sync")


def wan():
    ports = [port + offset for port in SERVER_PORTS.values() for offset in (0, 10)]
    with (distant_site("client-link", options.millis, ports, reverse=True) as clients,
          distant_site("peer-link", options.millis, (22001, 8385, 23000)) as peer):
        for _ in range(options.rounds):
            for system in selected(Skerry, Baseline, Syncthing, Unison):
                pair = system(clients if issubclass(system, Skerry) else peer)
                first_sync(pair, f"first sync at {options.millis} ms")


def memory():
    count = options.large_files
    for system in selected(Skerry, Baseline):
        with system() as pair:
            generate_tree(scratch, count).rename(pair.a / "data")
            for folder, way in zip(pair.folders, ("upload", "download")):
                title, peak = f"{way} of {count} new files", pair.home / "peak"
                with measure(f"{title}, s", pair):
                    run("time", "-f", "%M", "-o", peak, *pair.command(folder))
                record(f"{title}, peak RSS MiB", pair, int(peak.read_text()) / 1024)


def latency():
    tree = generate_tree(scratch, 100)
    for system in selected(Skerry, Baseline, Syncthing):
        with system() as pair:
            pair.preload(tree)
            if issubclass(system, Skerry):
                pair.watch()
            measure_saves(pair, 100)


def insert(file, copy_path, offset):
    with open(file, "rb") as source, open(copy_path, "wb") as target:
        while source.tell() < offset:
            target.write(source.read(min(MIB, offset - source.tell())))
        target.write(os.urandom(1024))
        shutil.copyfileobj(source, target)


def delta():
    tree, label = scratch / "delta", f"1 KiB into {options.size_mib} MiB"
    tree.mkdir()
    with open(tree / "file", "wb") as file:
        for _ in range(options.size_mib):
            file.write(os.urandom(MIB))
    offsets = [int(options.size_mib * MIB * random.uniform(0.3, 0.7)) for _ in range(options.insertions)]
    for system in selected(Skerry, Baseline, Syncthing, Unison):
        with system() as pair:
            pair.preload(tree)
            for offset in offsets:
                insert(pair.a / "data/file", pair.home / "new", offset)
                os.sync()
                with measure(f"{label}, s", pair), measure(f"{label}, total MiB on loopback", pair, loopback_mib):
                    (pair.home / "new").rename(pair.a / "data/file")
                    if not issubclass(system, Skerry):
                        pair.propagate(sizes(pair.a / "data"))
                        continue
                    for folder, way, key in (pair.a, "up", "bytesUploaded"), (pair.b, "down", "bytesDownloaded"):
                        with measure(f"{label}, {way}, MiB on loopback", pair, loopback_mib):
                            record(f"{label}, {way}, MiB in the summary", pair, pair.sync(folder)[key] / MIB)


def large():
    count = options.large_files
    tree = generate_tree(scratch, count)
    for system in selected(Skerry, Baseline, Portable, Unison, Syncthing):
        with system() as pair:
            pair.preload(tree)
            os.sync()
            if system is not Syncthing:
                pair.sync()  # examines recently written files once more
                for _ in range(options.rounds):
                    with measure(f"pass over {count} unchanged files, s", pair):
                        pair.sync()
            if issubclass(system, Skerry):
                pair.watch()
            if pair.watchers:
                measure_saves(pair, count)
                measure_idle(pair, count)


SECTIONS = {section.__name__: section for section in (first, wan, latency, delta, memory, large)}
options = parse_options(__doc__, list(SECTIONS), ["skerry", "portable", "syncthing", "unison"], [
    ("files", 10_000, "real files in the first sync"),
    ("large-files", 100_000, "files in the memory and large sections"),
    ("size-mib", 1024, "size of the file in the delta section"),
    ("rounds", 3, "first syncs and passes over unchanged files"),
    ("millis", 50, "round-trip time in the wan section"),
    ("saves", 9, "saves per latency measurement"),
    ("insertions", 1, "rounds of the delta section"),
    ("idle-seconds", 30, "length of the idle measurement and of the pause before it"),
], baseline=True)
programs = ["ss", "nsenter", *["time"] * ("memory" in options.sections),
            *(SKERRY if name in SERVER_PORTS else name for name in options.systems)]
with isolated(programs, warm="skerry" in options.systems and not options.no_warm) as (stack, scratch):
    os.environ["UNISON"] = str(scratch / "unison")
    if options.baseline:
        options.systems = [*options.systems, "baseline"]
        if not options.no_warm:
            build_caches(options.baseline)
    for build, port in SERVER_PORTS.items():
        if build in options.systems:
            stack.enter_context(spawn(build, *launcher(build), "server", "standalone", "--demo", f"--port={port}"))
            wait_for(build, lambda: "is ready" in log_of(build).read_text())
    for section_name, section in SECTIONS.items():  # first needs servers that have done nothing yet
        if section_name in options.sections:
            section()
