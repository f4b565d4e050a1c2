#!/usr/bin/env python3
"""Measures a shared console with a 512 MiB heap while many signed-in users work at the same time.

Runs as root in a network namespace that has only a loopback interface.
"""
import http.client
import json
import os
import re
import statistics
import subprocess
import sys
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from harness import MIB, SKERRY, TIMEOUT, isolated, memory_mib, parse_options, record, run, spawn, wait_for

PORT = 9600


class Browser:
    def __init__(self, link):
        self.connection = http.client.HTTPConnection("127.0.0.1", PORT, timeout=TIMEOUT)
        self.token = link.strip().split("token=")[1]
        self.token = self.api("POST", "login")["token"]

    def call(self, method, path, body=b""):
        """Returns the body of the response. Like the browser application, waits while the console is busy."""
        while True:
            self.connection.request(method, path, body, {"Authorization": f"Bearer {self.token}"})
            response = self.connection.getresponse()
            content = response.read()
            if response.status == 200:
                return content
            if response.status != 503:
                sys.exit(f"{path}: {response.status} {content[:500]}")
            refusals.append(path)
            time.sleep(1)

    def api(self, method, path, body=b""):
        return json.loads(self.call(method, f"/api/{path}", body))

    def work(self, content):
        """Stores a file and downloads it. Returns the seconds that a listing takes meanwhile."""
        self.api("POST", "files/create-home")
        home = self.api("GET", "files/places")["homePath"]
        path = f"{home}/{time.monotonic_ns()}"
        self.api("POST", f"files/upload?path={path}", content)
        if self.call("GET", self.api("POST", f"files/download?path={path}")["url"]) != content:
            sys.exit(f"{path}: wrong content")
        start = time.monotonic()
        self.api("GET", f"files/list?path={home}")
        return time.monotonic() - start


def live_heap_mib(process):
    jcmd = Path(os.readlink(f"/proc/{process.pid}/exe")).with_name("jcmd")
    histogram = subprocess.check_output([jcmd, str(process.pid), "GC.class_histogram"], text=True)
    return int(re.search(r"Total +\d+ +(\d+)", histogram)[1]) / MIB


class System:
    name = "skerry"


options = parse_options(__doc__, ["users"], [System.name], [
    ("users", 200, "signed-in users"),
    ("file-mib", 8, "size of the file that each user uploads and downloads"),
    ("rounds", 3, "rounds in which all users work at the same time")])
refusals = []
with isolated([], warm=not options.no_warm) as (stack, scratch):
    stack.enter_context(spawn("skerry", SKERRY, "server", "standalone"))
    wait_for("skerry", (scratch / "server/standalone.ready").exists)
    command = SKERRY, "console", "--shared", "--listen", f"127.0.0.1:{PORT}", "--dir", scratch / "console"
    command += ("--no-loopback-tls",)
    console = stack.enter_context(spawn("console", *command, env=os.environ | dict(SKERRY_JAVA_OPTS="-Xmx512m")))
    wait_for("the console", lambda: f":{PORT}/" in run(SKERRY, "console", "link"))
    admin = Browser(run(SKERRY, "console", "link"))
    links = [admin.api("POST", "users/invite", json.dumps(dict(name=f"user{it}", role="user", groups=[])))["link"]
             for it in range(options.users)]
    data = os.urandom(options.file_mib * MIB)
    with ThreadPoolExecutor(options.users) as pool:
        browsers = list(pool.map(Browser, links))
        for _ in range(options.rounds):
            begin = time.monotonic()
            listings = list(pool.map(lambda it: it.work(data), browsers))
            record("upload and download, MiB/s", System, 2 * len(links) * options.file_mib / (time.monotonic() - begin))
            record("median listing meanwhile, s", System, statistics.median(listings))
    record("requests repeated because the console was busy", System, len(refusals))
    record("console's live heap afterwards, MiB", System, live_heap_mib(console))
    record("console's peak RSS, MiB", System, memory_mib(console, "VmHWM"))
