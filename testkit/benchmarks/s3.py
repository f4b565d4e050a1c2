#!/usr/bin/env python3
"""Measures S3 on a standalone Skerry server, MinIO and SeaweedFS, and prints medians and ranges.

Runs as root in a network namespace that has only a loopback interface. See README.md for what each section measures.
"""
import functools
import hashlib
import hmac
import json
import os
import re
import socket
import sys
import time
from concurrent.futures import ThreadPoolExecutor
from urllib.parse import quote, urlsplit

from harness import MIB, SKERRY, TIMEOUT, isolated, memory_mib, parse_options, record, run, spawn, wait_for

BUCKET = "/bench"
CONNECTIONS = 16
LARGE_CONNECTIONS = 4
SMALL = os.urandom(4096)
LARGE = os.urandom(64 * MIB)
PEER_KEY = "benchmark", "secret-of-the-benchmark"


class Connection:
    """A minimal HTTP/1.1 client, which leaves the CPUs to the server."""

    def __init__(self, address):
        self.socket = socket.create_connection(address, TIMEOUT)
        self.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self.stream = self.socket.makefile("rb")

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.stream.close()
        self.socket.close()

    def call(self, head, *parts):
        """Sends a request and returns the body of its response."""
        for data in [head + parts[0]] if len(parts) == 1 and len(parts[0]) < MIB else [head, *parts]:
            self.socket.sendall(data)
        status, length = self.stream.readline(), None
        while (line := self.stream.readline()) not in (b"\r\n", b""):
            if line[:15].lower() == b"content-length:":
                length = int(line[15:])
        body = self.stream.read(length) if length is not None else b"".join(iter(self.chunk, b""))
        if not status.startswith(b"HTTP/1.1 200"):
            raise ConnectionError(f"{head.splitlines()[0]}: {status} {body[:500]}")
        return body

    def chunk(self):
        return self.stream.read(int(self.stream.readline() or b"0", 16) + 2)[:-2]


@functools.cache
def signing_key(secret, scope):
    key = f"AWS4{secret}".encode()
    for part in scope.split("/"):
        key = hmac.digest(key, part.encode(), "sha256")
    return key


class Client:
    def __init__(self, port, key):
        self.address = "127.0.0.1", port
        self.key = key

    def sign(self, method, path, length=0, **query):
        """Returns the head of a request with Signature Version 4 and an unsigned payload."""
        now = time.strftime("%Y%m%dT%H%M%SZ", time.gmtime())
        scope = f"{now[:8]}/us-east-1/s3/aws4_request"
        query = "&".join(f"{name.replace('_', '-')}={quote(value, safe='')}" for name, value in sorted(query.items()))
        headers = f"host:127.0.0.1:{self.address[1]}\nx-amz-content-sha256:UNSIGNED-PAYLOAD\nx-amz-date:{now}\n"
        names = "host;x-amz-content-sha256;x-amz-date"
        canonical = "\n".join([method, path, query, headers, names, "UNSIGNED-PAYLOAD"])
        text = "\n".join(["AWS4-HMAC-SHA256", now, scope, hashlib.sha256(canonical.encode()).hexdigest()])
        signature = hmac.digest(signing_key(self.key[1], scope), text.encode(), "sha256").hex()
        return (f"{method} {path}{query and '?'}{query} HTTP/1.1\n{headers}content-length:{length}\nauthorization:"
                f"AWS4-HMAC-SHA256 Credential={self.key[0]}/{scope},SignedHeaders={names},Signature={signature}\n\n"
                ).replace("\n", "\r\n").encode()

    def create_bucket(self):
        with Connection(self.address) as connection:
            connection.call(self.sign("PUT", BUCKET))
        return True

    def transfer(self, method, keys, content, connections):
        """Stores or reads and compares objects, and returns the seconds taken. Signing is not timed."""
        body = [content] if method == "PUT" else []
        requests = iter([self.sign(method, f"{BUCKET}/{key}", sum(map(len, body))) for key in keys])

        def work(_):
            with Connection(self.address) as connection:
                for request in requests:
                    if connection.call(request, *body) != content and method == "GET":
                        sys.exit(f"wrong content: {request.splitlines()[0]}")

        start = time.monotonic()
        with ThreadPoolExecutor(connections) as pool:
            list(pool.map(work, range(connections)))
        return time.monotonic() - start

    def list(self, prefix):
        keys, resume = [], {}
        with Connection(self.address) as connection:
            while True:
                page = connection.call(self.sign("GET", BUCKET, list_type="2", prefix=prefix, **resume)).decode()
                keys += re.findall("<Key>([^<]*)", page)
                if "<IsTruncated>true" not in page:
                    return keys
                resume = dict(continuation_token=re.search("<NextContinuationToken>([^<]*)", page)[1])


def new_skerry_key(_=None):
    key = json.loads(run(SKERRY, "s3", "key", "create", "--json"))
    return urlsplit(key["endpoint"]).port, (key["accessKeyId"], key["secretAccessKey"])


def start_skerry():
    process = stack.enter_context(spawn("skerry", SKERRY, "server", "standalone", "--no-loopback-tls"))
    wait_for("skerry", (scratch / "server/standalone.ready").exists)
    return process, Client(*new_skerry_key())


def start_minio():
    env = os.environ | dict(MINIO_ROOT_USER=PEER_KEY[0], MINIO_ROOT_PASSWORD=PEER_KEY[1], MINIO_BROWSER="off",
                            MINIO_UPDATE="off", HOME=str(scratch))
    command = "minio", "server", "--address", "127.0.0.1:9000", scratch / "minio"
    return stack.enter_context(spawn("minio", *command, env=env)), Client(9000, PEER_KEY)


def start_seaweedfs():
    env = os.environ | dict(AWS_ACCESS_KEY_ID=PEER_KEY[0], AWS_SECRET_ACCESS_KEY=PEER_KEY[1])
    (scratch / "seaweedfs").mkdir()
    command = ("weed server -s3 -dir . -ip 127.0.0.1 -volume.max 100 -volume.minFreeSpace 0"
               " -master.volumeSizeLimitMB 1024")
    process = stack.enter_context(spawn("seaweedfs", *command.split(), env=env, cwd=scratch / "seaweedfs"))
    return process, Client(8333, PEER_KEY)


STARTERS = dict(skerry=start_skerry, minio=start_minio, seaweedfs=start_seaweedfs)


class System:
    def __init__(self, name):
        self.name = name
        self.process, self.client = STARTERS[name]()
        wait_for(name, self.client.create_bucket, 0.5)
        wait_for(name, lambda: self.client.transfer("PUT", ["first"], SMALL, 1), 0.5)


def rounds():
    """Yields each system for a warm-up round, numbered 0, and for the measured rounds, in rotating order."""
    for number in range(options.rounds + 1):
        for index in range(len(systems)):
            os.sync()
            yield number, systems[(number + index) % len(systems)]


def put_and_get(metric, count, content, connections, units):
    for number, system in rounds():
        keys = [f"{len(content)}/{number}/{it}" for it in range(count)]
        for method in "PUT", "GET":
            seconds = system.client.transfer(method, keys, content, connections)
            if number:
                record(f"{method} {metric}", system, count * units / seconds)


def small():
    put_and_get("4 KiB, objects/s", options.small_objects, SMALL, CONNECTIONS, 1)


def large():
    put_and_get("64 MiB, MiB/s", options.large_objects, LARGE, LARGE_CONNECTIONS, len(LARGE) / MIB)


def listing():
    keys = [f"list/{it // 1000:04}/{it:07}" for it in range(options.listed_keys)]
    for system in systems:
        # Signatures expire, so each batch is signed separately.
        for first in range(0, len(keys), 10_000):
            system.client.transfer("PUT", keys[first:first + 10_000], b"listed", CONNECTIONS)
    for number, system in rounds():
        start = time.monotonic()
        if system.client.list("list/") != keys:
            sys.exit(f"{system.name}: wrong listing")
        if number:
            record(f"list {len(keys)} keys, s", system, time.monotonic() - start)


def idle(when):
    time.sleep(options.idle_seconds)
    for system in systems:
        record(f"idle {when}, RSS MiB", system, memory_mib(system.process, "VmRSS"))


def heap():
    """Uploads one large object through a separate gateway while many keys use it."""
    skerry = next((it for it in systems if it.name == "skerry"), None)
    if not skerry:
        return
    with ThreadPoolExecutor(os.cpu_count()) as pool:
        clients = [Client(9600, key) for _, key in pool.map(new_skerry_key, range(options.active_keys))]
    command = SKERRY, "s3", "serve", "--no-loopback-tls", "--listen", "127.0.0.1:9600", "--dir", scratch / "gateway"
    with spawn("gateway", *command, env=os.environ | dict(SKERRY_JAVA_OPTS="-Xmx512m")) as gateway:
        wait_for("the gateway", lambda: clients[0].list("none/") == [])
        parts = [LARGE] * -(-options.upload_mib * MIB // len(LARGE))

        def upload():
            with Connection(clients[0].address) as connection:
                start = time.monotonic()
                connection.call(clients[0].sign("PUT", f"{BUCKET}/huge", len(parts) * len(LARGE)), *parts)
                return len(parts) * len(LARGE) / MIB / (time.monotonic() - start)

        def use(client):
            while True:
                for method in "PUT", "GET":
                    client.transfer(method, [f"keys/{client.key[0]}"], SMALL, 1)
                if uploaded.done():
                    return
                time.sleep(1)

        with ThreadPoolExecutor(len(clients) + 1) as pool:
            uploaded = pool.submit(upload)
            list(pool.map(use, clients))
        metric = f"{options.upload_mib} MiB upload and {len(clients)} keys in a 512 MiB heap"
        record(f"{metric}, MiB/s", skerry, uploaded.result())
        record(f"{metric}, gateway's peak RSS MiB", skerry, memory_mib(gateway, "VmHWM"))


options = parse_options(__doc__, ["idle", "small", "list", "large", "heap"], list(STARTERS), [
    ("rounds", 3, "measured rounds, after one for warm-up"),
    ("small-objects", 20_000, "objects of 4 KiB in each round"),
    ("large-objects", 12, "objects of 64 MiB in each round"),
    ("listed-keys", 100_000, "keys to list"),
    ("upload-mib", 5120, "size of the upload in the section heap"),
    ("active-keys", 200, "access keys in the section heap"),
    ("idle-seconds", 70, "time without requests before memory is measured")])
programs = [dict(minio="minio", seaweedfs="weed")[it] for it in options.systems if it != "skerry"]
with isolated(programs, warm=not options.no_warm) as (stack, scratch):
    systems = [System(name) for name in options.systems]
    if "idle" in options.sections:
        idle("after the start")
    for name, section in dict(small=small, list=listing, large=large, heap=heap).items():
        if name in options.sections:
            section()
    if "idle" in options.sections and len(options.sections) > 1:
        idle("after the load")
