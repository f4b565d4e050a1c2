"""The part of the s3 check that runs clients through faults. Arguments: SKERRY WORK ROUNDS SABOTAGE"""
import contextlib
import hashlib
import itertools
import json
import os
import random
import shutil
import signal
import socket
import ssl
import subprocess
import sys
import threading
import time
import traceback
import urllib.request
from pathlib import Path

import boto3
import botocore.exceptions
import duckdb
import pyarrow.fs
import pyarrow.parquet

SKERRY, WORK, ROUNDS, SABOTAGE = sys.argv[1], Path(sys.argv[2]), int(sys.argv[3]), sys.argv[4] == "true"
BUCKET = "shared"
MOUNTED = WORK / "mount/bucket"
CERTIFICATE, KEY = WORK / "certificate.pem", WORK / "key.pem"
TIMEOUT = 400
ATTEMPTS = 12
ROWS = 400_000
NAMES = ["a b+c", "ü/€ %41", "a.b", "a/b", "a-", "deep/er/and/deeper", "q?x=1&y", "empty"]

# The SHA-256 digest of each acknowledged object that no client changes again.
ledger = {}
# The entries that clients have appended to the object "log" with conditional writes.
appended = []
stopping = threading.Event()


def require(condition, message):
    if not condition:
        raise AssertionError(message)


def run(*command, **options):
    result = subprocess.run(command, stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=TIMEOUT,
                            **options)
    require(result.returncode == 0, f"{' '.join(map(str, command))}: {result.stderr[-1500:].strip()}")
    return result.stdout


def wait_for(description, condition):
    deadline = time.monotonic() + TIMEOUT
    while not condition():
        require(time.monotonic() < deadline, f"timed out waiting for {description}")
        time.sleep(0.2)


def digest(data):
    return hashlib.sha256(data).hexdigest()


def free_port():
    with socket.create_server(("127.0.0.1", 0)) as server:
        return server.getsockname()[1]


class Gateway:
    """A gateway with an identity of its own, as in production."""

    def __init__(self, name):
        self.name, self.port, self.status_port, self.process = name, free_port(), free_port(), None
        self.env = {key: it for key, it in os.environ.items() if key != "SKERRY_DIR"}
        self.env["SKERRY_CONFIG"] = str(WORK / name / "config.yaml")
        run(SKERRY, "join", run(SKERRY, "--as=admin", "token", "create", "gateway", name).strip(), env=self.env)

    def start(self):
        with open(WORK / f"{self.name}.log", "a") as log:
            self.process = subprocess.Popen(
                [SKERRY, "s3", "serve", f"--listen=127.0.0.1:{self.port}", f"--public-url={ENDPOINT}",
                 f"--status-listen=127.0.0.1:{self.status_port}", f"--tls-cert={CERTIFICATE}", f"--tls-key={KEY}"],
                env=self.env, stdout=log, stderr=log)
        wait_for(self.name, self.is_ready)

    def is_ready(self):
        require(self.process.poll() is None, f"{self.name} has exited")
        with contextlib.suppress(OSError):
            return urllib.request.urlopen(f"http://127.0.0.1:{self.status_port}/readyz", timeout=10).status == 200

    def kill(self):
        if self.process:
            self.process.kill()
            self.process.wait()


class Balancer:
    """Passes each TCP connection to the next gateway that accepts it."""

    def __init__(self):
        self.server = socket.create_server(("127.0.0.1", 0), backlog=256)
        self.port = self.server.getsockname()[1]
        self.forwarded = {}

    def serve(self, ports):
        for turn in itertools.count():
            client, _ = self.server.accept()
            order = ports[::-1] if turn % 2 else ports
            threading.Thread(target=self.connect, args=(client, order), daemon=True).start()

    def connect(self, client, ports):
        with client:
            for port in ports:
                with contextlib.suppress(ConnectionRefusedError), socket.create_connection(("127.0.0.1", port)) as peer:
                    replies = threading.Thread(target=self.forward, args=(peer, client, port), daemon=True)
                    replies.start()
                    self.forward(client, peer, port)
                    return replies.join()

    def forward(self, source, target, port):
        with contextlib.suppress(OSError):
            target.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            while data := source.recv(1 << 18):
                target.sendall(data)
                self.forwarded[port] = self.forwarded.get(port, 0) + len(data)
        for end in source, target:
            with contextlib.suppress(OSError):
                end.shutdown(socket.SHUT_RDWR)

    def await_transfer(self, port):
        """Returns in the middle of a transfer through a gateway."""
        before, deadline = self.forwarded.get(port, 0), time.monotonic() + TIMEOUT
        while self.forwarded.get(port, 0) < before + (3 << 20):
            require(time.monotonic() < deadline, "a gateway receives no requests")
            time.sleep(0.005)


def read(key):
    """The SDK does not retry a response that breaks off."""
    for remaining in reversed(range(ATTEMPTS)):
        try:
            response = s3.get_object(Bucket=BUCKET, Key=key)
            return response["Body"].read(), response["ETag"]
        except (botocore.exceptions.ResponseStreamingError, botocore.exceptions.IncompleteReadError,
                botocore.exceptions.SSLError):
            if not remaining:
                raise


def acknowledge(key, data):
    require((MOUNTED / key).read_bytes() == data, f"{key} differs in the mount")
    ledger[key] = digest(data)


def use_aws(number):
    data, local = os.urandom(random.randrange(17 << 20, 25 << 20)), WORK / "aws-file"
    local.write_bytes(data)
    run("aws", "s3", "cp", local, f"s3://{BUCKET}/aws/{number}")
    run("aws", "s3", "cp", f"s3://{BUCKET}/aws/{number}", f"s3://{BUCKET}/aws/{number}-copy")
    acknowledge(f"aws/{number}-copy", data)
    with open(MOUNTED / f"aws/{number}", "r+b") as file:
        file.write(b"edited")
    run("aws", "s3", "cp", f"s3://{BUCKET}/aws/{number}", local)
    require(local.read_bytes() == b"edited" + data[6:], "an edit through the mount is not in the object")
    run("aws", "s3", "rm", f"s3://{BUCKET}/aws/{number}")
    require(not (MOUNTED / f"aws/{number}").exists(), "a deleted object is still in the mount")


def append(entry):
    """After a lost response, the SDK's retry fails its condition although the entry was written."""
    while True:
        data, etag = read("log")
        if entry in data.split():
            return
        try:
            s3.put_object(Bucket=BUCKET, Key="log", Body=data + entry + b"\n", IfMatch=etag)
            return
        except botocore.exceptions.ClientError as e:
            if e.response["Error"]["Code"] not in ("PreconditionFailed", "ConditionalRequestConflict"):
                raise


def use_boto3(number):
    entry, data = os.urandom(8).hex(), os.urandom(random.randrange(300_000))
    append(entry.encode())
    appended.append(entry.encode())
    algorithm = ("CRC32", "CRC32C", "CRC64NVME", "SHA1", "SHA256")[number % 5]
    s3.put_object(Bucket=BUCKET, Key=f"boto3/{entry}", Body=data, ChecksumAlgorithm=algorithm)
    acknowledge(f"boto3/{entry}", data)
    time.sleep(0.2)


def change_tree(tree):
    for name in NAMES:
        path = tree / name
        path.parent.mkdir(parents=True, exist_ok=True)
        if path.exists() and random.random() < 0.2:
            path.unlink()
        else:
            path.write_bytes(os.urandom(0 if name == "empty" else random.randrange(1 << 20)))


def files_in(tree):
    return {path.relative_to(tree): digest(path.read_bytes()) for path in tree.rglob("*") if path.is_file()}


def use_rclone(_):
    tree = WORK / "rclone-tree"
    change_tree(tree)
    remote = f":s3,provider=Other,env_auth,list_chunk=3,endpoint='{ENDPOINT}':{BUCKET}/rclone"
    # rclone cannot load its own CA in addition to the SDK's.
    env = {key: it for key, it in os.environ.items() if key != "AWS_CA_BUNDLE"}
    for command in "sync", "check":
        run("rclone", "--ca-cert", CERTIFICATE, command, tree, remote, env=env)
    require(files_in(MOUNTED / "rclone") == files_in(tree), "the mount differs from the tree that rclone synchronized")


def use_restic(number):
    tree, copy = WORK / "restic-tree", WORK / "restic-copy"
    restic = "restic", "--no-cache", "--cacert", CERTIFICATE, "-r", f"s3:{ENDPOINT}/restic"
    if number == 0:
        run(*restic, "init")
    change_tree(tree)
    run(*restic, "backup", ".", cwd=tree)
    run(*restic, "forget", "--keep-last=2", "--prune")
    run(*restic, "check", "--read-data")
    run(*restic, "restore", "latest", "--target", copy)
    require(files_in(copy) == files_in(tree), "restic restored other files")
    shutil.rmtree(copy)


def use_duckdb(number):
    config = dict(extension_directory=f"{sys.prefix}/duckdb/extensions", allow_unsigned_extensions=True, threads=2)
    with duckdb.connect(config=config) as db:
        db.execute(f"""LOAD httpfs; SET ca_cert_file = '{CERTIFICATE}'; SET http_retries = {ATTEMPTS};
            SET http_retry_backoff = 1.5;
            CREATE SECRET (TYPE s3, KEY_ID '{key["accessKeyId"]}', SECRET '{key["secretAccessKey"]}',
                           ENDPOINT '{ENDPOINT.removeprefix("https://")}', URL_STYLE path);
            COPY (SELECT range AS n, range % 4 AS part FROM range({ROWS}))
            TO 's3://{BUCKET}/duckdb/{number}' (FORMAT parquet, PARTITION_BY part)""")
        for root in f"s3://{BUCKET}", MOUNTED:
            total = db.sql(f"SELECT sum(n) FROM '{root}/duckdb/{number}/*/*.parquet'").fetchone()[0]
            require(total == sum(range(ROWS)), f"DuckDB read a wrong sum from {root}")
    time.sleep(1)


def use_pyarrow(number):
    files = pyarrow.fs.S3FileSystem(
        endpoint_override=ENDPOINT, tls_ca_file_path=str(CERTIFICATE), request_timeout=60,
        retry_strategy=pyarrow.fs.AwsDefaultS3RetryStrategy(max_attempts=ATTEMPTS))
    table = pyarrow.table({"n": range(3000), "data": [os.urandom(4096) for _ in range(3000)]})
    name = f"pyarrow/{number}.parquet"
    pyarrow.parquet.write_table(table, f"{BUCKET}/{name}", filesystem=files)
    require(pyarrow.parquet.read_table(f"{BUCKET}/{name}", filesystem=files) == table, "pyarrow read another table")
    require(pyarrow.parquet.read_table(MOUNTED / name) == table, "the mount has another table")
    files.delete_file(f"{BUCKET}/{name}")
    time.sleep(1)


class Client(threading.Thread):
    def __init__(self, work):
        super().__init__(name=work.__name__.removeprefix("use_"), daemon=True)
        self.work, self.completed, self.failure = work, 0, None

    def run(self):
        try:
            while not stopping.is_set():
                self.work(self.completed)
                self.completed += 1
        except Exception as e:
            traceback.print_exc()
            self.failure = " ".join(str(e).split())

    def check(self):
        require(self.failure is None, f"{self.name} failed: {self.failure}")
        return True


def await_progress(clients, event):
    """Waits until each client has finished the work that was in progress."""
    before = [it.completed for it in clients]
    wait_for(f"progress after {event}",
             lambda: all([it.check() and it.completed > count for it, count in zip(clients, before)]))
    print(f"all clients continued after {event}")


def inject_faults(clients, gateways):
    groups = sorted({0, json.loads(run(SKERRY, "namespace", "show", "demo", "--json"))["metadataGroup"]})
    for number in range(ROUNDS):
        gateway = gateways[number % 2]
        balancer.await_transfer(gateway.port)
        gateway.kill()
        await_progress(clients, f"{gateway.name} was killed")
        gateway.start()
        for group in groups:
            run(SKERRY, "dev", "kill", "--no-wait", f"leader:{group}")
            await_progress(clients, f"the leader of metadata group {group} was killed")
            run(SKERRY, "dev", "start")


def verify():
    for name, expected in ledger.items():
        require(digest(read(name)[0]) == expected, f"the object {name} has changed")
        require(digest((MOUNTED / name).read_bytes()) == expected, f"the file {name} has changed")
    require(sorted(read("log")[0].split()) == sorted(appended), "conditional writes lost or repeated an entry")
    pages = s3.get_paginator("list_objects_v2").paginate(Bucket=BUCKET, PaginationConfig={"PageSize": 7})
    listed = [it["Key"] for page in pages for it in page["Contents"] if not it["Key"].endswith("/")]
    files = [str(path.relative_to(MOUNTED)) for path in MOUNTED.rglob("*") if path.is_file()]
    require(listed == sorted(files, key=str.encode), "the listing differs from the mount")
    name = min(ledger)
    url = s3.generate_presigned_url("get_object", {"Bucket": BUCKET, "Key": name})
    response = urllib.request.urlopen(url, context=ssl.create_default_context(cafile=CERTIFICATE), timeout=TIMEOUT)
    require(digest(response.read()) == ledger[name], "a presigned URL returned other data")
    print(f"{len(ledger)} objects and {len(appended)} conditional writes are intact, and both listings agree")


def main(gateways):
    global key, s3
    run("openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-subj", "/CN=localhost",
        "-addext", "subjectAltName=IP:127.0.0.1", "-keyout", KEY, "-out", CERTIFICATE)
    for gateway in gateways:
        gateway.start()
    threading.Thread(target=balancer.serve, args=([it.port for it in gateways],), daemon=True).start()
    MOUNTED.mkdir()
    run(SKERRY, "s3", "export", "/demo/bucket", BUCKET)
    key = json.loads(run(SKERRY, "s3", "key", "create", "--json"))
    os.environ.update(AWS_ACCESS_KEY_ID=key["accessKeyId"], AWS_SECRET_ACCESS_KEY=key["secretAccessKey"],
                      AWS_ENDPOINT_URL=ENDPOINT, AWS_CA_BUNDLE=str(CERTIFICATE), AWS_DEFAULT_REGION="us-east-1",
                      AWS_RETRY_MODE="standard", AWS_MAX_ATTEMPTS=str(ATTEMPTS), RESTIC_PASSWORD="check")
    s3 = boto3.client("s3")
    s3.put_object(Bucket=BUCKET, Key="log", Body=b"", IfNoneMatch="*")
    clients = [Client(it) for it in (use_aws, use_boto3, use_boto3, use_rclone, use_restic, use_duckdb, use_pyarrow)]
    for client in clients:
        client.start()
    await_progress(clients, "their start")
    inject_faults(clients, gateways)
    stopping.set()
    wait_for("the clients to stop", lambda: not any(it.is_alive() for it in clients))
    for client in clients:
        client.check()
    print("iterations: " + ", ".join(f"{it.name} {it.completed}" for it in clients))
    if SABOTAGE:
        with open(MOUNTED / "aws/0-copy", "r+b") as file:
            changed = file.read(1)[0] ^ 1
            file.seek(0)
            file.write(bytes([changed]))
        print("sabotage: changed one byte of aws/0-copy")
    verify()


signal.signal(signal.SIGTERM, lambda *_: sys.exit("terminated"))
balancer = Balancer()
ENDPOINT = f"https://127.0.0.1:{balancer.port}"
all_gateways = [Gateway("gateway-1"), Gateway("gateway-2")]
exit_code = 1
try:
    main(all_gateways)
    exit_code = 0
except AssertionError as e:
    print(e)
except BaseException:
    traceback.print_exc()
finally:
    for each in all_gateways:
        each.kill()
    # The native threads of a client that is still at work would prevent a normal exit.
    os._exit(exit_code)
