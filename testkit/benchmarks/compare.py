#!/usr/bin/python3
"""Compares Skerry with HDFS, SeaweedFS and MooseFS, and updates docs/benchmarks.md. Run it again to resume."""
import argparse
import contextlib
import hashlib
import importlib.util
import json
import math
import os
import re
import shutil
import sys
import time
from pathlib import Path
from typing import NamedTuple

from comparison import cpu, page, tools
from comparison.clusters import Baseline, Skerry
from comparison.systems import SYSTEMS, Client
from harness import (MIB, REPOSITORY, SKERRY, WITHOUT_SHA, WORK, add_baseline_option, build_caches, describe_machine,
                     isolated, positive, progress, run)

GIT = "git", "-C", REPOSITORY
CHECKPOINT = WORK / "compare-checkpoint.json"
RESULTS = page.RESULTS_WITHOUT_SHA if WITHOUT_SHA else page.RESULTS
SETTINGS = (
    ("rounds", 3, "measured rounds"),
    ("warm_up", 60, "seconds after which the warm-up of one workload ends although the JIT compiler is still busy"),
    ("mib", 512, "size of the sequential file"),
    ("seconds", 4, "duration of each small-file workload; the idle period is five times as long"),
    ("tree", ".", "directory of this repository to untar"),
    ("wan_tree", "client/lib/core", "directory of this repository to untar over the high-latency link"),
)


class Context(NamedTuple):
    distribution: Path
    baseline: Path | None
    scratch: Path


def parse_options():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.ArgumentDefaultsHelpFormatter)
    parser.add_argument("--distribution", type=Path, default=SKERRY.parents[1], metavar="DIR", help="Skerry's build")
    parser.add_argument("--output", type=Path, default=REPOSITORY / "docs", metavar="DIR",
                        help="directory for the page, the chart and the raw results")
    parser.add_argument("--systems", nargs="+", choices=SYSTEMS, metavar="NAME",
                        help="measure only these, and keep the results of the others: %(choices)s")
    parser.add_argument("--workloads", nargs="+", choices=page.WORKLOADS, default=list(page.WORKLOADS), metavar="NAME",
                        help="measure only these")
    add_baseline_option(parser)
    parser.add_argument("--render", action="store_true", help="only regenerate the page from the raw results")
    parser.add_argument("--restart", action="store_true", help="discard an interrupted run instead of resuming it")
    parser.add_argument("--no-warm", action="store_true", help="skip skerry warm")
    for name, default, meaning in SETTINGS:
        kind, metavar = (str, "DIR") if isinstance(default, str) else (positive, "N")
        parser.add_argument("--" + name.replace("_", "-"), type=kind, default=default, metavar=metavar, help=meaning)
    options = parser.parse_args()
    options.distribution = options.distribution.resolve()
    options.workloads = [name for name in page.WORKLOADS if name in options.workloads]
    available = [name for name, system in SYSTEMS.items() if options.baseline or system.cluster is not Baseline]
    if missing := set(options.systems or ()) - set(available):
        parser.error(f"{', '.join(sorted(missing))}: needs --baseline")
    options.systems = [name for name in available if name in (options.systems or available)
                       and set(SYSTEMS[name].workloads) & set(options.workloads)]
    if not options.systems:
        parser.error("none of these systems runs any of these workloads")
    return options


def load(path):
    try:
        return json.loads(path.read_text())
    except (OSError, ValueError) as error:
        sys.exit(f"cannot read the results in {path}: {error}")


def save(path, results):
    path.parent.mkdir(parents=True, exist_ok=True)
    text = re.sub(r"\n {6,}|\n {5}(?=})", " ", json.dumps(results, indent=1))  # one line per sample
    path.with_suffix(".new").write_text(text + "\n")
    path.with_suffix(".new").replace(path)


def initial_results(options):
    """Returns the interrupted run, or else the published results of the systems that will not be measured."""
    settings = {name: getattr(options, name) for name, _, _ in SETTINGS}
    settings |= dict(workloads=options.workloads, machine=describe_machine())
    jars = b"".join(jar.read_bytes() for build in filter(None, (options.distribution, options.baseline))
                    for jar in sorted(build.glob("lib/*/skerry-*.jar")))
    plan = dict(systems=options.systems, build=hashlib.sha256(jars).hexdigest(), output=str(options.output.resolve()))
    if CHECKPOINT.exists() and not options.restart:
        results = load(CHECKPOINT)
        before = results["settings"] | results["plan"]
        if changed := {key: before.get(key) for key, value in (settings | plan).items() if before.get(key) != value}:
            sys.exit(f"the interrupted run used {changed}; repeat its options, or discard it with --restart")
        progress("resuming the interrupted run")
        return results
    results = dict(settings=settings, commit=run(*GIT, "rev-parse", "--short", "HEAD").strip(), systems={})
    published = options.output / RESULTS
    if published.exists() and load(published)["systems"].keys() - set(options.systems):
        results = load(published)
        if results["settings"] != settings:
            sys.exit(f"{published} was measured with {results['settings']}; measure all systems, or use --output")
    started = time.strftime("%F %H:%M UTC", time.gmtime())
    results["systems"] |= {name: dict(started=started, rounds=[]) for name in options.systems}
    return results | dict(plan=plan)


def max_warm_up_writes(options, scratch):
    """Returns how many sequential files each system may write during its warm-up before the disk would be full."""
    # HDFS frees deleted files at once. The other systems may keep them for the whole run.
    keeping = [SYSTEMS[name] for name in options.systems if not name.startswith("hdfs")
               and {"write", "read"} & set(SYSTEMS[name].workloads) & set(options.workloads)]
    needed_mib = 3 * (1 + len(keeping) * (options.rounds + 1)) * options.mib + 4096
    spare_mib = shutil.disk_usage(scratch).free // MIB - needed_mib
    if spare_mib < 0:
        sys.exit(f"{WORK} needs {needed_mib / 1024:.0f} GiB of free space; set PEERS_WORK or lower --mib")
    return spare_mib // (3 * options.mib * max(1, sum(system.runs_on_jvm() for system in keeping)))


def prepare(options, results, scratch):
    for name, tree in ("untar", options.tree), ("untar-wan", options.wan_tree):
        run(*GIT, "archive", "-o", scratch / f"{name}.tar", results["commit"], tree)
        run("tar", "xf", scratch / f"{name}.tar", "-C", scratch, "--one-top-level")
    os.environ["SKERRY_JAVA"] = str(tools.jdk(options.distribution).parent)
    for cluster, distribution in (Skerry, options.distribution), (Baseline, options.baseline):
        if not options.no_warm and any(SYSTEMS[name].cluster is cluster for name in options.systems):
            build_caches(distribution)


def start_clients(stack, context, names, results):
    clusters, clients = {}, []
    for name in names:
        progress(f"starting {name}")
        kind = SYSTEMS[name].cluster
        if kind not in clusters:
            clusters[kind] = stack.enter_context(kind(context))
            clusters[kind].start()
        clients.append(stack.enter_context(Client(name, clusters[kind], results["settings"])))
        clients[-1].start()
        results["systems"][name]["version"] = clusters[kind].version
    return clients


def run_workload(title, client, workload):
    sample = client.run_workload(workload)
    progress(f"{title}: {client.name}: {page.describe(workload, sample)}, JIT {cpu.jit_share(sample):.0%}")
    return sample


def run_workloads(title, client):
    samples = {workload: run_workload(title, client, workload) for workload in client.workloads if workload != "idle"}
    client.forget_files()
    return samples


def warm_up(client, workload, seconds, max_passes):
    """Repeats a workload until the JIT's share is small in two consecutive passes, or until a limit is reached."""
    deadline, shares = time.monotonic() + seconds, []

    def is_warm():
        return len(shares) >= 2 and max(shares[-2:]) < page.MAX_JIT_SHARE

    while not is_warm() and time.monotonic() < deadline and len(shares) < max_passes:
        shares.append(cpu.jit_share(run_workload(f"warm-up {len(shares) + 1}", client, workload)))
    if not is_warm():
        progress(f"{client.name}: the warm-up of {workload} has reached its limit")
    return dict(passes=len(shares), capped=not is_warm())


def run_cold_and_warm_up(client, seconds, max_writes):
    cold, warm_ups = run_workloads("cold", client), {}
    if client.system.runs_on_jvm():
        client.warming_up = True
        for workload in cold:
            warm_ups[workload] = warm_up(client, workload, seconds, max_writes if workload == "write" else math.inf)
        client.forget_files()
        client.warming_up = False
    return dict(cold=cold, warm_up=warm_ups)


def measure_idle(clients, seconds):
    clients = [client for client in clients if "idle" in client.workloads]
    if not clients:
        return {}
    time.sleep(2 * seconds)
    with contextlib.ExitStack() as stack:
        samples = {client.name: dict(idle=stack.enter_context(cpu.measure(client.cluster.pids))) for client in clients}
        time.sleep(5 * seconds)
    return samples


def run_rounds(clients, options, results, max_writes):
    for client in clients:
        results["systems"][client.name] |= run_cold_and_warm_up(client, options.warm_up, max_writes)
    for number in range(options.rounds):
        title = f"round {number + 1}/{options.rounds}"
        first = number * len(clients) // options.rounds
        pending = [client for client in clients[first:] + clients[:first]
                   if len(results["systems"][client.name]["rounds"]) == number]
        if not pending:
            continue
        idle = measure_idle(pending, options.seconds)
        for client in pending:
            results["systems"][client.name]["rounds"].append(run_workloads(title, client) | idle.get(client.name, {}))
            save(CHECKPOINT, results)


def measure(options):
    if os.geteuid() != 0:
        sys.exit("run as root: the benchmark creates network namespaces and drops the page cache")
    if not (options.distribution / "bin/skerry").exists():
        sys.exit(f"no distribution in {options.distribution}; build it with: mvn package -DskipTests")
    tools.hadoop_jars()
    for name in options.systems:
        SYSTEMS[name].cluster.install()
    with isolated(("git", "curl", "nsenter", "fusermount3"), warm=False) as (stack, scratch):
        results = initial_results(options)
        max_writes = max_warm_up_writes(options, scratch)
        prepare(options, results, scratch)
        names = [name for name in options.systems if len(results["systems"][name]["rounds"]) < options.rounds]
        clients = start_clients(stack, Context(options.distribution, options.baseline, scratch), names, results)
        run_rounds(clients, options, results, max_writes)
        del results["plan"]
        save(options.output / RESULTS, results)
        CHECKPOINT.unlink()
        print(page.conditions(results, RESULTS), *page.results_table(results), sep="\n\n")


def main():
    options = parse_options()
    if not importlib.util.find_spec("matplotlib"):
        sys.exit("the chart needs Matplotlib; install it with: apt-get install python3-matplotlib")
    if not options.render:
        measure(options)
    normal, masked = options.output / page.RESULTS, options.output / page.RESULTS_WITHOUT_SHA
    if normal.exists() or options.render:
        progress(f"wrote {page.render(load(normal), load(masked) if masked.exists() else None, options.output)}")


if __name__ == "__main__":
    try:
        main()
    except KeyboardInterrupt:
        progress("interrupted; run the same command to resume")
        sys.exit(130)
