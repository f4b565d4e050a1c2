"""The compared systems, each a cluster with an access path, and their workloads."""
import contextlib
import os
import select
import subprocess
import sys
import tarfile
import uuid
from pathlib import Path
from typing import NamedTuple

from comparison import cpu, tools
from comparison.clusters import Baseline, HdfsEncrypted, HdfsHa, MooseFs, SeaweedFs, Skerry
from harness import MIB, TIMEOUT, log_of, run, spawn

THREADS = 16
MAX_FILES = 1_000_000


class System(NamedTuple):
    label: str
    cluster: type
    workloads: tuple
    mount_options: tuple | None = None  # None selects the Hadoop API

    def runs_on_jvm(self):
        return self.cluster not in (SeaweedFs, MooseFs)


DATA = "write", "read", "create", "open"
LIBRARY = *DATA, "stat", "create-chunk", "idle"
WRITE_BACK = "-o", "writeback"
SYSTEMS = {
    "skerry": System("Skerry", Skerry, LIBRARY),
    "skerry-writeback": System("Skerry write-back mount", Skerry, ("untar",), WRITE_BACK),
    "skerry-mount": System("Skerry mount", Skerry, (*DATA, "untar"), ()),
    "baseline": System("Baseline", Baseline, LIBRARY),
    "baseline-writeback": System("Baseline write-back mount", Baseline, ("untar",), WRITE_BACK),
    "baseline-mount": System("Baseline mount", Baseline, (*DATA, "untar"), ()),
    "hdfs-ha": System("HDFS HA", HdfsHa, (*DATA, "stat", "idle")),
    "hdfs-encrypted": System("HDFS encrypted", HdfsEncrypted, (*DATA, "stat", "idle")),
    "seaweedfs": System("SeaweedFS", SeaweedFs, (*DATA, "stat", "untar", "idle"), ()),
    "moosefs": System("MooseFS", MooseFs, (*DATA, "stat", "untar", "idle"), ()),
    "skerry-writeback-wan": System("Skerry write-back mount", Skerry, ("untar-wan",), WRITE_BACK),
    "skerry-mount-wan": System("Skerry mount", Skerry, ("untar-wan",), ()),
}


class Client(contextlib.ExitStack):
    """The client processes of one system."""

    def __init__(self, name, cluster, settings):
        super().__init__()
        self.name, self.cluster, self.settings = name, cluster, settings
        self.system = SYSTEMS[name]
        self.mounted = self.system.mount_options is not None
        self.mount = self.enter_context(contextlib.ExitStack())
        self.pids = {}
        self.workloads = [workload for workload in self.system.workloads if workload in settings["workloads"]]
        self.is_skerry = isinstance(cluster, Skerry)
        self.warming_up = False
        self.large_file = self.small_files = None

    def start(self):
        if self.mounted:
            self.remount()
        else:
            self.root = self.reader_root = self.cluster.uri
        if "write" not in self.system.workloads:
            return
        if self.mounted and self.is_skerry:
            # Remounting would discard the compiled code, so a second mount provides the cold cache.
            self.reader_root, self.pids["reader"] = self.enter_context(self.cluster.mount(f"{self.name}-reader"))
        context = self.cluster.context
        class_path = f"{self.cluster.class_path()}:{tools.compile_java(context, tools.SOURCES, tools.hadoop_jars())}"
        self.generator = self.enter_context(spawn(
            f"{self.name}-client", *self.cluster.prefix, tools.jdk(context.distribution) / "java", "-Xms1g", "-Xmx1g",
            "-Dio.netty.leakDetection.level=disabled",  # as in the shaded connector
            f"-Dhttp.maxConnections={THREADS}", "-cp", class_path, "FsBench",
            stdin=subprocess.PIPE, stdout=subprocess.PIPE, bufsize=0))
        self.pids["generator"] = self.generator.pid
        self.new_directory(1)  # connects, and keeps the start of the JVM out of the first measurement

    def remount(self):
        self.mount.close()
        self.root, self.pids["mount"] = self.mount.enter_context(self.cluster.mount(
            self.name, *self.system.mount_options, distant="untar-wan" in self.system.workloads))
        self.reader_root = self.root

    def drop_caches(self):
        if self.mounted and not self.is_skerry:
            self.remount()
        if not self.warming_up:
            os.sync()
            Path("/proc/sys/vm/drop_caches").write_text("3")

    def request(self, *fields):
        self.generator.stdin.write("\t".join(map(str, fields)).encode() + b"\n")
        ready, _, _ = select.select([self.generator.stdout], [], [], TIMEOUT)
        response = self.generator.stdout.readline().strip() if ready else b""
        if not response.isdigit():
            sys.exit(f"{self.name}: {fields[0]} failed; see {log_of(self.name + '-client')}")
        return int(response)

    def measure(self):
        if not self.warming_up:
            cpu.settle(self.settings["seconds"])
        return cpu.measure(self.cluster.pids | dict(client=self.pids.values()))

    def timed(self, *request):
        with self.measure() as sample:
            sample["count"] = self.request(*request)
        return sample

    def new_directory(self, threads):
        directory = uuid.uuid4().hex[:8]
        self.request("mkdirs", self.root, directory, threads, 0, 0, TIMEOUT)
        return directory

    def run_workload(self, workload):
        """Returns the sample of one pass. Creates the files that the workload needs, unless an earlier one has."""
        if workload.startswith("untar"):
            return self.untar(self.cluster.context.scratch / f"{workload}.tar")
        return getattr(self, workload.replace("-", "_"))()

    def write(self):
        size = self.settings["mib"] * MIB
        self.delete_large_file()
        self.large_file = self.new_directory(1), 1, 1, size, TIMEOUT
        return self.timed("write", self.root, *self.large_file) | dict(count=size)

    def read(self):
        if not self.large_file:
            self.write()
        self.drop_caches()
        if self.mounted and self.warming_up:  # a warm-up reads one file repeatedly
            with open(self.reader_root / self.large_file[0] / "d0/f0") as file:
                os.posix_fadvise(file.fileno(), 0, 0, os.POSIX_FADV_DONTNEED)
        return self.timed("read", self.reader_root, *self.large_file) | dict(count=self.settings["mib"] * MIB)

    def delete_large_file(self):
        if self.large_file:
            self.request("delete", self.root, *self.large_file)
        self.large_file = None

    def forget_files(self):
        """Makes the next reads use new files."""
        self.delete_large_file()
        self.small_files = None

    def create(self):
        directory, seconds = self.new_directory(THREADS), self.settings["seconds"]
        created = self.timed("write", self.root, directory, THREADS, MAX_FILES, 4096, seconds)
        self.small_files = directory, THREADS, created["count"], 4096, seconds
        return created

    def open(self):
        if not self.small_files or (self.mounted and self.warming_up):  # a mount caches the files that it has read
            self.create()
        self.drop_caches()
        return self.timed("read", self.reader_root, *self.small_files)

    def stat(self):
        if not self.small_files:
            self.create()
        return self.timed("stat", self.cluster.stat_root or self.root, *self.small_files)

    def create_chunk(self):
        return self.timed("write", self.root, self.new_directory(THREADS), THREADS, MAX_FILES, 32768,
                          self.settings["seconds"])

    def untar(self, archive):
        target = self.root / uuid.uuid4().hex[:8]
        with self.measure() as sample:
            target.mkdir()
            run("tar", "xf", archive, "--no-same-owner", "--no-same-permissions", "-C", target)
            run("sync", target)  # fsync, which flushes a write-back mount; the others flush each file on close
        with tarfile.open(archive) as entries:
            sample["count"] = sum(entry.isfile() for entry in entries)
        if not self.warming_up:
            self.verify(target.name, archive.with_suffix(""))
        return sample

    def verify(self, directory, original):
        """Compares a directory with the original through a new client."""
        if self.is_skerry:
            copy = self.cluster.home / directory
            run(*self.cluster.launcher, "get", "-r", f"/demo/{directory}", copy)
        else:
            self.remount()
            copy = self.root / directory
        run("diff", "-rq", "--no-dereference", original, copy)
