"""Clusters with three replicas. Closing a cluster stops its processes."""
import contextlib
import functools
import json
import os
import re
import shutil
import socket
import subprocess
from pathlib import Path
from xml.sax.saxutils import escape

from comparison import tools
from harness import BENCHMARKS, REPOSITORY, distant_site, log_of, run, spawn, wait_for

# For the servers of both Skerry and HDFS. Naming the compiler disables the C1-only default of "skerry dev".
SERVER_JVM = "-Xmx1g", "-XX:+UseSerialGC", "-XX:+TieredCompilation", "-XX:+UseTransparentHugePages"
ROUND_TRIP_MILLIS = 50


def await_port(host, port):
    wait_for(f"{host}:{port}", lambda: socket.create_connection((host, port)).close() is None)


class Cluster(contextlib.ExitStack):
    """start() sets version and fills pids. The cluster is accessed through uri or mount_command()."""
    stat_root = None
    prefix = ()  # of a client's command line

    def __init__(self, context):
        super().__init__()
        self.context = context
        self.name = type(self).__name__.lower()
        self.home = context.scratch / self.name
        self.home.mkdir()
        self.pids = dict(metadata=[], storage=[])

    def serve(self, role, name, *command):
        self.pids[role].append(self.enter_context(spawn(f"{self.name}-{name}", *command)).pid)

    def class_path(self):
        """Returns what FsBench needs in addition to Hadoop."""
        return tools.SOURCES

    @contextlib.contextmanager
    def mount(self, name, *options, distant=False):
        """Yields the mount point and the ID of its process."""
        root = self.home / f"{name}-mount-point"  # must not hide a data directory
        root.mkdir(exist_ok=True)
        try:
            with spawn(name, *(self.distant_site if distant else ()), *self.mount_command(root, options)) as process:
                wait_for(name, root.is_mount)
                yield root, process.pid
        finally:
            subprocess.run(["umount", "--lazy", "--no-canonicalize", root], capture_output=True)


class Skerry(Cluster):
    install = staticmethod(tools.hadoop_jars)

    def __init__(self, context):
        super().__init__(context)
        self.distribution = self.select_distribution()
        self.prefix = "env", f"SKERRY_DIR={self.home}/cluster"
        self.launcher = *self.prefix, self.distribution / "bin/skerry"

    def select_distribution(self):
        return self.context.distribution

    def start(self):
        self.version = run(*self.launcher, "--version").split()[1]
        self.callback(subprocess.run, [*self.launcher, "dev", "wipe"], capture_output=True)
        run("env", f"SKERRY_SERVER_OPTS={' '.join(SERVER_JVM)}", *self.launcher,
            "dev", "start", "--metadata=3", "--storage=3", "--worker=0")
        run(*self.launcher, "--as", "admin", "namespace", "set", "--force", "demo", "versions=disabled",
            "trash=disabled", "snapshots-daily=0")
        status = json.loads(run(*self.launcher, "dev", "status", "--json"))
        self.uri = f"skerry://{status['cluster']}/demo"
        self.ports = [node["address"].split(":")[1] for node in status["nodes"]]
        for node in status["nodes"]:
            self.pids[node["role"]].append(node["pid"])

    def class_path(self):
        """The distribution has no Hadoop connector, so it is compiled from the tree that built it, or else this one."""
        trees = (self.distribution / "../../..").resolve(), REPOSITORY
        connector = next(path for tree in trees for path in tree.glob("client/**/hadoop/src/main"))
        libraries = f"{connector}/resources:{self.distribution}/lib/cli/*:{tools.hadoop_jars()}"
        return tools.compile_java(self.context, connector, libraries)

    def mount_command(self, root, options):
        return *self.launcher, "mount", "--foreground", *options, "/demo", root

    @functools.cached_property
    def distant_site(self):
        return self.enter_context(distant_site(f"{self.name}-link", ROUND_TRIP_MILLIS, self.ports, reverse=True))


class Baseline(Skerry):
    def select_distribution(self):
        return self.context.baseline


class Hdfs(Cluster):
    install = staticmethod(tools.hadoop_jars)
    version = tools.HADOOP_VERSION
    NAME_NODE = "server.namenode.NameNode"

    def address(self, offset):
        return f"127.0.0.1:{self.first_port + offset}"

    def configure(self, name, settings):
        """Writes the configuration of one process, and returns its class path."""
        directory = self.home / name
        for application in "hdfs", "datanode", "journal", "static":  # required, but missing from the jars
            (directory / f"webapps/{application}/WEB-INF").mkdir(parents=True, exist_ok=True)
            (directory / f"webapps/{application}/WEB-INF/web.xml").write_text("<web-app/>")
        settings = self.settings() | settings | {
            "fs.defaultFS": self.uri,
            "hadoop.tmp.dir": directory,
            "dfs.journalnode.edits.dir": directory / "edits",
            "dfs.namenode.safemode.min.datanodes": 3,
            "dfs.namenode.safemode.extension": 0,
            "dfs.namenode.redundancy.considerLoad": "false",  # otherwise some blocks get only two replicas at first
            "dfs.client.block.write.locateFollowingBlock.initial.delay.ms": 10,  # close sleeps for 400 ms by default
            "dfs.client.block.write.locateFollowingBlock.retries": 12,
        }
        properties = "".join(f"<property><name>{key}</name><value>{escape(str(value))}</value></property>"
                             for key, value in settings.items())
        for file in "core-site.xml", "hdfs-site.xml":
            (directory / file).write_text(f"<configuration>{properties}</configuration>")
        return f"{directory}:{tools.SOURCES}:{tools.hadoop_jars()}"

    def java(self, name, main, settings):
        return (tools.jdk(self.context.distribution) / "java", *SERVER_JVM, f"-Dhadoop.log.dir={self.home}",
                "--add-opens=java.base/java.lang=ALL-UNNAMED", "-cp", self.configure(name, settings),
                f"org.apache.hadoop.hdfs.{main}")

    def class_path(self):
        return self.configure("client", {})

    def start(self):
        self.start_metadata()
        for i in range(3):
            self.serve("storage", f"dn{i}", *self.java(f"dn{i}", "server.datanode.DataNode", {
                "dfs.datanode.hostname": "127.0.0.1",
                "dfs.datanode.address": self.address(20 + i),
                "dfs.datanode.http.address": self.address(30 + i),
                "dfs.datanode.ipc.address": self.address(40 + i),
            }))
        for offset in 0, 40, 41, 42:
            await_port("127.0.0.1", self.first_port + offset)
        run(*self.java("client", "tools.DFSAdmin", {}), "-safemode", "wait")


class HdfsEncrypted(Hdfs):
    first_port = 7000
    uri = f"hdfs://127.0.0.1:{first_port}"

    def settings(self):
        return {
            "dfs.namenode.http-address": self.address(10),
            "dfs.block.access.token.enable": "true",
            "dfs.encrypt.data.transfer": "true",
            "dfs.encrypt.data.transfer.cipher.suites": "AES/CTR/NoPadding",
            "dfs.encrypt.data.transfer.cipher.key.bitlength": 256,
        }

    def start_metadata(self):
        command = self.java("nn", self.NAME_NODE, {})
        run(*command, "-format")
        self.serve("metadata", "nn", *command)


class HdfsHa(Hdfs):
    first_port = 7100
    uri = "hdfs://peers"

    def settings(self):
        return {
            "dfs.nameservices": "peers",
            "dfs.ha.namenodes.peers": "nn0,nn1",
            **{f"dfs.namenode.rpc-address.peers.nn{i}": self.address(i) for i in range(2)},
            **{f"dfs.namenode.http-address.peers.nn{i}": self.address(10 + i) for i in range(2)},
            "dfs.namenode.shared.edits.dir": f"qjournal://{';'.join(self.address(50 + i) for i in range(3))}/peers",
            "dfs.client.failover.proxy.provider.peers":
                "org.apache.hadoop.hdfs.server.namenode.ha.ConfiguredFailoverProxyProvider",
        }

    def start_metadata(self):
        for i in range(3):
            self.serve("metadata", f"jn{i}", *self.java(f"jn{i}", "qjournal.server.JournalNode", {
                "dfs.journalnode.rpc-address": self.address(50 + i),
                "dfs.journalnode.http-address": self.address(60 + i),
            }))
        for i in range(3):
            await_port("127.0.0.1", self.first_port + 50 + i)
        commands = [self.java(f"nn{i}", self.NAME_NODE, {"dfs.ha.namenode.id": f"nn{i}"}) for i in range(2)]
        run(*commands[0], "-format")
        shutil.copytree(self.home / "nn0/dfs", self.home / "nn1/dfs")
        for i, command in enumerate(commands):
            self.serve("metadata", f"nn{i}", *command)
            await_port("127.0.0.1", self.first_port + i)

    def start(self):
        super().start()
        run(*self.java("client", "tools.DFSHAAdmin", {}), "-transitionToActive", "nn0")


class SeaweedFs(Cluster):
    install = staticmethod(tools.weed)

    def start(self):
        script = "env", f"WEED={tools.weed()}", f"PEERS_WORK={self.home}", BENCHMARKS / "seaweedfs/seaweedfs.sh"
        self.version = re.search(r"\d+\.\d+", run(tools.weed(), "version"))[0]
        self.callback(run, *script, "clean")
        self.callback(lambda: [shutil.copy(log, log_of(f"seaweedfs-{log.stem}")) for log in self.home.glob("*/*.out")])
        run(*script, "start")
        self.stat_root = run(*script, "uri").strip()  # the mount would answer from its metadata cache
        for pid, name in map(str.split, Path(run(*script, "pids").strip()).read_text().splitlines()):
            self.pids["storage" if name.startswith("volume") else "metadata"].append(int(pid))

    def mount_command(self, root, options):
        cache = self.home / "cache"
        shutil.rmtree(cache, ignore_errors=True)
        cache.mkdir()
        return (tools.weed(), "-logtostderr", "mount", f"-filer={self.stat_root.removeprefix('http://')}",
                f"-dir={root}", f"-cacheDir={cache}", f"-localSocket={cache}/socket", *options)


class MooseFs(Cluster):
    install = staticmethod(tools.moosefs)
    HOST = "192.0.2.1"  # chunkservers reject a master on 127.0.0.0/8

    def server(self, role, name, program, **settings):
        settings |= dict(WORKING_USER="#0", WORKING_GROUP="#0", NICE_LEVEL=os.nice(0), DATA_PATH=self.home / name)
        config = self.write(f"{name}/config", "".join(f"{key} = {value}\n" for key, value in settings.items()))
        self.serve(role, name, tools.moosefs(program), "-f", "-c", config, "start")

    def write(self, name, text):
        path = self.home / name
        path.parent.mkdir(exist_ok=True)
        path.write_text(text)
        return path

    def start(self):
        self.version = re.search(r"\d+\.\d+\.\d+", run(tools.moosefs(), "-v"))[0]
        run("ip", "address", "add", f"{self.HOST}/32", "dev", "lo")
        self.write("master/metadata.mfs", "MFSM NEW")
        self.server("metadata", "master", "mfsmaster",
                    EXPORTS_FILENAME=self.write("exports", f"{self.HOST} / rw,alldirs,maproot=0:0\n"))
        await_port(self.HOST, 9421)
        for i in range(3):
            (self.home / f"disk{i}").mkdir()
            self.server("storage", f"cs{i}", "mfschunkserver", MASTER_HOST=self.HOST, CSSERV_LISTEN_PORT=9430 + i,
                        HDD_CONF_FILENAME=self.write(f"disks{i}", f"{self.home}/disk{i}\n"))
        with self.mount("moosefs-setup") as (root, _):
            run(tools.moosefs("mfssetgoal"), "3", root)
            run(tools.moosefs("mfssettrashtime"), "0", root)
            wait_for("three replicas", lambda: self.replicas_of_new_file(root / "first") == 3, 1)

    def replicas_of_new_file(self, path):
        with contextlib.suppress(OSError):
            path.unlink(missing_ok=True)
            path.write_bytes(bytes(4096))
            return run(tools.moosefs("mfsfileinfo"), path).count("copy ")

    def mount_command(self, root, options):
        # By default, the mount caches no file names, so each stat is one lookup at the master.
        return tools.moosefs("mfsmount"), "-f", "-H", self.HOST, "-o", f"mfsnice={os.nice(0)}", *options, root
