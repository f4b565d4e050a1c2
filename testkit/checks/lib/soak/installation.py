"""Installs the cluster and its users as the guides describe, and performs an operator's changes."""
import itertools
import json
import logging
import os
import re
import shutil
import sys
from pathlib import Path

from machines import Disk, Machine, require, retry, run

LIB = Path(__file__).resolve().parents[1]
JAVA_BIN = Path(os.environ["SKERRY_JAVA"], "bin")
LEAK_DETECTION = "-Dio.netty.leakDetection.level=paranoid -Dio.netty.leakDetection.targetRecords=0"
STORE, STORE_KEY = "http://127.0.0.1:9000", ("check", "secret-of-the-check")
GATEWAY = "127.0.0.1:9430"
# Background work that would otherwise wait for days.
SETTINGS = {"metadata": {"nodeOutTimeout": "20s"}, "storage": {"scrub.interval": "3m"}}
HISTORY = "versions=2", "versions-max-age=5m", "trash=5m"


def curl_s3(key):
    return ["curl", "--silent", "--noproxy", "*", "--max-time", "60", "--aws-sigv4", "aws:amz:us-east-1:s3",
            "--user", ":".join(key), "--header", "x-amz-content-sha256: UNSIGNED-PAYLOAD"]


class Account:
    """A home directory with its own configuration."""

    def __init__(self, launcher, name, **variables):
        self.launcher, self.name, self.home = launcher, name, Path("homes", name).absolute()
        self.home.mkdir(parents=True)
        self.environment = {key: value for key, value in os.environ.items()
                            if not re.match(r"SKERRY_(DIR|NO_S3)|AWS_|.*_(proxy|PROXY)$", key)}
        self.environment.update(HOME=str(self.home), AWS_EC2_METADATA_DISABLED="true", SKERRY_SERVER_HEAP="384m",
                                SKERRY_SERVER_OPTS=f"-XX:TieredStopAtLevel=1 {LEAK_DETECTION}", **variables)

    def once(self, *arguments, **options):
        return run(self.launcher, *arguments, env=self.environment, **options)

    def __call__(self, *arguments, **options):
        """Repeats a command until it succeeds."""
        return retry(lambda: self.once(*arguments, **options))

    def start(self, name, *arguments, **options):
        environment = dict(self.environment, SKERRY_JAVA_OPTS=LEAK_DETECTION)
        return Machine(name, [self.launcher, *arguments], environment, **options)

    def download(self, path):
        """Returns the contents of a tree's files by relative path."""
        copy = Path("download")
        shutil.rmtree(copy, ignore_errors=True)
        self.once("get", "--quiet", "--recursive", path, copy)
        return read_tree(copy)


def read_tree(root):
    return {str(path.relative_to(root)): path.read_bytes() for path in root.rglob("*")
            if ".skerry-sync" not in path.parts and path.is_file()}


class Installation:
    """/team is erasure-coded and mirrored, and /archive moves to the object store. Both are backed up there."""

    def __init__(self, launcher):
        self.launcher, self.root = launcher, Path("servers").absolute()
        self.ports, self.numbers = itertools.count(10_000, 10), {"m": itertools.count(4), "s": itertools.count(1)}
        self.admin = Account(launcher, "admin")
        self.remote = Account(launcher, "remote", SKERRY_DIR=str(Path("replica").absolute()), SKERRY_NO_S3="1")
        self.rotations = set()
        self.start_servers()
        self.create_namespaces()
        self.start_clients()

    def start_servers(self):
        environment = dict(self.admin.environment, MINIO_ROOT_USER=STORE_KEY[0], MINIO_ROOT_PASSWORD=STORE_KEY[1],
                           MINIO_BROWSER="off", MINIO_UPDATE="off")
        self.store = Machine("store", ["minio", "server", "--address", "127.0.0.1:9000", "bucket"], environment)
        self.replica = self.remote.start("replica", "server", "standalone", "--port", "9500")
        names = "m1", "m2", "m3"
        self.admin.once("init", "--name", "soak", "--dir", self.root,
                        *(f"--metadata={name}=127.0.0.1:{next(self.ports)}@a" for name in names))
        self.metadata = [self.start_server("metadata", name) for name in names]
        self.storage = [self.add_server("storage") for _ in range(5)]
        self.worker = self.add_server("worker", "w1")
        self.gateway = self.admin.start("gateway", "s3", "serve", "--no-loopback-tls", "--listen", GATEWAY)

    def start_server(self, role, name):
        directory = self.root / name
        config = directory / f"conf/{role}.yaml"
        for key, value in SETTINGS.get(role, {}).items():
            config.write_text(re.sub(rf"(?m)^{key}:.*\n", "", config.read_text()) + f"{key}: {value}\n")
        credentials = directory / "conf/store-credentials"
        credentials.touch(0o600)
        credentials.write_text("[default]\naws_access_key_id = %s\naws_secret_access_key = %s\n" % STORE_KEY)
        disk = None if role == "worker" else Disk(directory / "data")
        return self.admin.start(name, "server", role, "--config", config, disk=disk)

    def add_server(self, role, name=None):
        """After a failed attempt, starts over with a new name."""
        def join():
            chosen = name or f"{role[0]}{next(self.numbers[role[0]])}"
            port = next(self.ports)
            ports = ("--status-port", str(port)) if role == "worker" else ("--port", str(port))
            token = self.admin.once("token", "create", role, chosen, "--site", "a")
            self.admin.once("join", "-", "--dir", self.root / chosen, "--host", "127.0.0.1", *ports, input=token)
            return chosen

        return self.start_server(role, retry(join))

    def create_namespaces(self):
        self.users = {name: Account(self.launcher, name) for name in ("alice", "bob", "carol", "dave")}
        for name, user in self.users.items():
            invitation = self.admin("user", "invite", name, "--groups", "team")
            user("join", re.search(r"skj1\.[\w-]+", invitation)[0])
        retry(lambda: run(*curl_s3(STORE_KEY), "--fail", "--request", "PUT", f"{STORE}/skerry"))
        self.admin("store", "add", "cold", "s3://skerry/soak", "--endpoint", STORE)
        for name in "team", "archive":
            self.admin("namespace", "create", name)
            self.admin("mkdir", f"/{name}/work")
            self.admin("share", "add", f"/{name}/work", "group:team", "--write")
            self.admin("s3", "export", f"/{name}/work", name)
        self.admin("namespace", "set", "team", *HISTORY, "erasure-coding=rs-2-2", "erasure-coding-after=1m")
        self.admin("namespace", "set", "archive", *HISTORY, "store=cold", "keep-local=1m")
        self.admin("backup", "schedule", "--store", "cold", "--every", "10m", "--keep", "2")
        self.admin("mirror", "create", "team", "--token", "-", input=self.remote("mirror", "token", "team"))
        self.mirror = self.admin.start("mirror", "mirror", "run")

    def start_clients(self):
        alice, bob, carol, dave = self.users.values()
        self.mounts = [self.mount(alice), self.mount(bob, "-o", "hard,writeback")]
        self.syncs = []
        for user in alice, bob:
            disk = Disk(user.home / "laptop")
            for name in "notes", "drafts":
                (disk.directory / name).mkdir()
            arguments = "--device", user.name, disk.directory / "notes", "/team/work/notes"
            user("sync", *arguments)
            self.syncs.append(user.start(f"sync-{user.name}", "sync", "--watch", *arguments, disk=disk))
        key = json.loads(carol("s3", "key", "create", "--json"))
        self.s3_key = key["accessKeyId"], key["secretAccessKey"]
        libraries = f"{Path(self.launcher).parents[1]}/lib/cli/*"
        run(JAVA_BIN / "javac", "-cp", libraries, "-proc:none", "-d", "classes", LIB / "SoakApplication.java")
        self.application = Machine(
            "library", [JAVA_BIN / "java", "-Xmx512m", "-XX:TieredStopAtLevel=1", "--enable-native-access=ALL-UNNAMED",
                        "--sun-misc-unsafe-memory-access=allow", *LEAK_DETECTION.split(), "-cp", f"classes:{libraries}",
                        "SoakApplication", "library.socket"], dave.environment)

    def mount(self, user, *options):
        name, point = f"mount-{user.name}", user.home / "team"
        point.mkdir()
        mount = user.start(name, "mount", "--foreground", *options, "/team/work", point, mount_point=point)
        # Only the group that mounted a FUSE file system can use it. Write-back needs fsync; otherwise close is enough.
        command = ["setpriv", f"--regid={mount.group}", "--clear-groups", sys.executable,
                   Path(__file__).with_name("mount_program.py"), f"{name}.socket", point]
        Machine(f"program-{user.name}", [*command, "fsync" if options else "close"], user.environment)
        return mount

    def await_health(self):
        def check():
            report = self.admin.once("health", accept="")
            logging.info("health: %s", report)
            require(report.startswith("status: ok\nmissing replicas: 0\n"), f"not healthy: {report}")

        retry(check, 4)

    # An operator's changes. They overlap with faults, so each command is repeated until it succeeds.

    def rotate_namespace_key(self, namespace):
        self.admin("key", "rotate", f"/{namespace}")

    def reencrypt(self, namespace):
        self.admin("key", "reencrypt", f"/{namespace}")

    def rotate_master_key(self):
        key = self.root / "keys/master.key"
        self.admin.once("key", "add", key)
        saved = self.root / "saved.key"
        saved.write_bytes(key.read_bytes())
        self.admin("key", "rotate", "--master", "--saved-key", saved, accept="already")

    def rotate(self, option):
        """Ends the overlap of the previous rotation, and begins the next."""
        if option in self.rotations:
            self.admin("key", "retire", option)
        self.admin("key", "rotate", option, accept="in progress|already being rotated")
        self.rotations.add(option)
        for user in self.admin, *self.users.values():
            user("ls", "/")

    def transcode(self, scheme):
        self.admin("namespace", "set", "team", f"erasure-coding={scheme}")
        self.admin("namespace", "transcode", "team")

    def remove(self, machines, machine, *options):
        self.admin("node", "remove", machine.name, *options, accept="was removed|[Nn]o such")
        machines.remove(machine)
        machine.remove()

    def replace_storage_node(self, node):
        self.storage.append(self.add_server("storage"))
        self.admin("node", "drain", node.name)
        node.may_exit = True
        self.remove(self.storage, node)

    def lose_storage_node(self, node):
        node.kill()
        self.storage.append(self.add_server("storage"))
        self.remove(self.storage, node, "--lost")

    def replace_metadata_server(self, server):
        self.metadata.append(added := self.add_server("metadata"))
        retry(lambda: require("joining" not in (it := self.admin.once("explain", added.name)), it))
        server.may_exit = True
        self.remove(self.metadata, server)
