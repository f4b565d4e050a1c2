"""Runs the rounds of the soak check, and compares the cluster with the ledger.

Usage: soak SKERRY WORK SEED MINUTES true|false

The last argument enables sabotage. WORK/ledger.log lists every operation and fault.
"""
import collections
import contextlib
import logging
import os
import random
import re
import signal
import statistics
import sys
import threading
import time
from pathlib import Path

import faults
import ledger
from installation import JAVA_BIN, Installation
from machines import Failure, background, cleanup, require, retry, run, sleep, stopping

COMPARISONS, MIN_SAMPLES = 12, 6
# From the first samples to the last, a resource may grow by this factor plus this amount.
ALLOWED_GROWTH = {"heap MiB": (1.2, 8), "resident MiB": (1.2, 100), "threads": (1.1, 10), "descriptors": (1.1, 20)}
# No fault excuses these errors.
WRONG_ERROR = re.compile(r"exists|not_found|no ?such|denied|not permitted|invalid|internal|corrupt", re.IGNORECASE)
launcher, work, seed, seconds, sabotage = *sys.argv[1:4], 60 * int(sys.argv[4]), sys.argv[5] == "true"


class Users:
    """Runs the workloads, each on a thread of its own."""

    def __init__(self, site):
        mounts = [ledger.Program(it.name, "patch_mapped") for it in site.mounts]
        library, s3 = ledger.Program("library"), ledger.S3(site.s3_key)
        for interface in *mounts, library, s3:
            retry(lambda: require(self.attempt(interface, "read", "/team/work/none"), f"{interface} does not respond"))
        self.team = ledger.Files("/team/work/files", [*mounts, library, s3])
        self.archive = ledger.Files("/archive/work/files", [library, s3])
        journal, counter, notes = ledger.Journal(library), ledger.Counter(library), ledger.Notes(site.syncs)
        self.workloads = {"team": [self.team, journal, counter, notes], "archive": [self.archive]}
        jobs = [(self.team, it, 0.3) for it in self.team.interfaces]
        jobs += [(self.archive, it, 1) for it in self.archive.interfaces]
        jobs += [(workload, it, 2) for workload in (journal, counter) for it in (*mounts, library)]
        jobs += [(notes, it, 1.5) for it in site.syncs]
        self.running, self.locks = threading.Event(), [threading.Lock() for _ in jobs]
        self.running.set()
        for number, job in enumerate(jobs):
            background(self.work, random.Random(f"{seed} {number}"), self.locks[number], *job)

    @staticmethod
    def attempt(function, *arguments):
        with contextlib.suppress(ledger.Unacknowledged):
            function(*arguments)
            return True

    def work(self, rng, lock, workload, interface, interval):
        while self.running.wait():
            with lock:
                succeeded = self.attempt(workload.step, rng, interface)
            sleep(rng.uniform(0, 2 * interval) if succeeded else 1)

    def await_progress(self):
        before = dict(ledger.acknowledged)

        def check():
            stalled = [name for name, count in before.items() if ledger.acknowledged[name] < count + 2]
            require(not stalled, f"no write succeeds through {stalled}")

        retry(check, 1)

    @contextlib.contextmanager
    def paused(self):
        self.running.clear()
        for lock in self.locks:
            retry(lambda: require(lock.acquire(timeout=1), "an operation does not return"), 0)
        yield
        for lock in self.locks:
            lock.release()
        self.running.set()


class Soak:
    def __init__(self):
        self.site = Installation(launcher)
        self.site.await_health()
        self.users, self.schedule = Users(self.site), faults.Schedule(self.site, seed)
        self.events, self.samples = collections.Counter(), collections.defaultdict(list)
        self.recoveries, self.snapshot = [], None

    def inject(self, name, machine, fault, delay, duration):
        sleep(delay)
        ledger.log.info("FAULT %s %s begins", name, machine)
        with fault():
            sleep(duration)
        ledger.log.info("FAULT %s %s ends", name, machine)

    def run_round(self):
        operation, arguments, chosen = self.schedule.next_round()
        rng, words = self.schedule.rng, [" ".join([operation.__name__, *map(str, arguments)])]
        self.events[words[0] if operation == self.site.rotate else operation.__name__] += 1
        threads = []
        for name, machine, fault in chosen:
            delay, duration = rng.randint(0, 8), rng.choice([3, 8, 15, 25, 35])
            threads.append(background(self.inject, name, machine, fault, delay, duration))
            words.append(f"{name} {machine} {duration} s")
            self.events[name] += 1
        print(f"round {len(self.recoveries) + 1}: {', '.join(words)}")
        operator = background(operation, *arguments)
        self.join(threads)
        ended = time.monotonic()
        self.users.await_progress()
        self.recoveries.append(time.monotonic() - ended)
        ledger.log.info("all interfaces write again")
        self.join([operator])
        ledger.log.info("the operator's change is complete")
        self.site.await_health()
        ledger.log.info("the cluster is healthy")

    @staticmethod
    def join(threads):
        while any(thread.is_alive() for thread in threads):
            sleep(0.2)
        sleep(0)

    def compare(self, expectations, account, namespace, where, directory="work"):
        tree = retry(lambda: account.download(f"/{namespace}/{directory}"))
        for compare in expectations:
            compare({f"/{namespace}/work/{name}": content for name, content in tree.items()}, where)
        return len(tree)

    def compare_everything(self):
        """The users must be paused."""
        site, files = self.site, 0
        for namespace in "archive", "team":
            expectations = [retry(workload.expectation) for workload in self.users.workloads[namespace]]
            files += self.compare(expectations, site.users["carol"], namespace, "the cluster")
        if self.snapshot:
            self.compare(self.snapshot, site.admin, "team", "the snapshot", ".snapshots/compared/work")
            site.admin("snapshot", "delete", "team", "compared")
        site.admin("snapshot", "create", "team", "compared")
        self.snapshot = expectations
        retry(lambda: self.compare(expectations, site.remote, "team", "the mirror"), 5)
        print(f"the cluster, its snapshot and the mirror agree with the ledger on {files} files")

    def sample_resources(self):
        """Open SST and blob files are excluded, because they grow with the data."""
        for machine in self.schedule.observed:
            process = Path(f"/proc/{machine.process.pid}")
            histogram = run(JAVA_BIN / "jcmd", process.name, "GC.class_histogram")
            Path(f"heap-{machine}-{len(self.recoveries)}").write_text(histogram)
            heap = sum(map(int, re.findall(r"\d+: +\d+ +(\d+) +(?!.*Filler)\S", histogram)))
            resident = int(re.search(r"RssAnon:\s*(\d+)", (process / "status").read_text())[1])
            descriptors = len(run("find", process / "fd", "-mindepth", "1", "!", "-lname", "*.sst",
                                  "!", "-lname", "*.blob", accept="").split())
            values = heap >> 20, resident >> 10, len(os.listdir(process / "task")), descriptors
            for resource, value in zip(ALLOWED_GROWTH, values):
                self.samples[machine, resource].append((process.name, value))

    def judge_resources(self):
        grown = []
        for machine in self.schedule.observed:
            columns = []
            for resource, (factor, amount) in ALLOWED_GROWTH.items():
                samples = self.samples[machine, resource]
                values = [value for pid, value in samples if pid == samples[-1][0]]
                columns.append(f"{resource} {' '.join(map(str, values))}")
                if len(values) >= MIN_SAMPLES and statistics.median(values[-3:]) > max(values[:3]) * factor + amount:
                    grown.append(f"{resource} of {machine}")
            print(f"{machine}: {'; '.join(columns)}{' (too few to judge)' if len(values) < MIN_SAMPLES else ''}")
        require(not grown, f"resources have grown: {', '.join(grown)}")

    def lose_a_file(self):
        ((name, _),) = next(it.states for it in self.users.team.files.values() if len(it.states) == 1)
        print(f"sabotage: deleting {name}")
        self.site.admin("rm", name)

    def finish(self):
        site = self.site
        with contextlib.ExitStack() as outage:
            for machine in site.metadata + site.storage:
                outage.enter_context(faults.cut_power(machine, None))
        print("all servers have lost power under load")
        self.users.await_progress()
        site.await_health()
        with self.users.paused():
            if sabotage:
                self.lose_a_file()
            self.compare_everything()
            site.admin.once("fsck")
            site.admin.once("fsck", "--data")
            site.admin("backup", "create", "--store", "cold")
            site.admin("backup", "verify")
        for log in Path().glob("*.log"):
            found = re.search(rb".*(LEAK:|OutOfMemoryError|Exception in thread).*", log.read_bytes())
            require(not found, f"{log}: {found and found[0][:500]}")

    def report(self):
        def listed(counter):
            return ", ".join(f"{name} {count}" for name, count in sorted(counter.items()) if count)

        print(f"{len(self.recoveries)} rounds: {listed(self.events)}")
        print(f"every interface wrote again {statistics.median(self.recoveries):.0f} s after a round's faults (median),"
              f" at most {max(self.recoveries):.0f} s")
        print(f"{ledger.acknowledged.total()} acknowledged writes, {ledger.totals['bytes'] / 1e9:.1f} GB, none lost:"
              f" {listed(ledger.acknowledged)}; {ledger.totals['reads']} reads")
        print(f"{ledger.errors.total()} operations failed: {listed(ledger.errors)}")

    def run(self):
        started, compared = time.monotonic(), 0
        while (fraction := (time.monotonic() - started) / seconds) < 1:
            self.schedule.sparing = fraction >= 1 / 3
            self.run_round()
            due = int((time.monotonic() - started) / seconds * COMPARISONS)
            if due > compared and len(self.recoveries) % 2 == 0:
                compared = due
                with self.users.paused():
                    self.compare_everything()
                    self.sample_resources()
        self.finish()
        self.report()
        self.judge_resources()
        wrong = list(filter(WRONG_ERROR.search, ledger.errors))
        require(not wrong, f"operations failed for a wrong reason: {wrong}")


os.chdir(work)
os.umask(0o022)
logging.basicConfig(filename="ledger.log", level=logging.INFO, format="%(asctime)s %(message)s")
signal.signal(signal.SIGTERM, lambda *_: sys.exit("terminated"))
with cleanup:
    try:
        Soak().run()
    except Failure as failure:
        sys.exit(str(failure))
    finally:
        stopping.set()
