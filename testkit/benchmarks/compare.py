#!/usr/bin/python3
"""Compares Skerry with HDFS, SeaweedFS and MooseFS, and updates docs/benchmarks.md. Run it again to resume."""
import argparse
import contextlib
import hashlib
import importlib.util
import json
import os
import re
import shutil
import sys
import time
from pathlib import Path
from typing import NamedTuple

from comparison import cpu, page, tools
from comparison.clusters import MooseFs, SeaweedFs, Skerry
from comparison.systems import SYSTEMS, Client
from harness import MIB, REPOSITORY, SKERRY, WORK, isolated, positive, progress, run

GIT = "git", "-C", REPOSITORY
CHECKPOINT = WORK / "compare-checkpoint.json"
SETTINGS = (
    ("rounds", 3, "measured rounds"),
    ("warm_up", 4, "unmeasured passes for systems that run on a JVM; the others get one"),
    ("mib", 512, "size of the sequential file"),
    ("seconds", 4, "duration of each small-file workload; the idle period is five times as long"),
    ("tree", ".", "directory of this repository to untar"),
    ("wan_tree", "client/lib/core", "directory of this repository to untar over the high-latency link"),
)


class Context(NamedTuple):
    distribution: Path
    scratch: Path


def parse_options():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.ArgumentDefaultsHelpFormatter)
    parser.add_argument("--distribution", type=Path, default=SKERRY.parents[1], metavar="DIR", help="Skerry's build")
    parser.add_argument("--output", type=Path, default=REPOSITORY / "docs", metavar="DIR",
                        help="directory for the page, the chart and the raw results")
    parser.add_argument("--systems", nargs="+", choices=SYSTEMS, default=list(SYSTEMS), metavar="NAME",
                        help="measure only these, and keep the results of the others")
    parser.add_argument("--render", action="store_true", help="only regenerate the page from the raw results")
    parser.add_argument("--restart", action="store_true", help="discard an interrupted run instead of resuming it")
    parser.add_argument("--no-warm", action="store_true", help="skip skerry warm")
    for name, default, meaning in SETTINGS:
        kind, metavar = (str, "DIR") if isinstance(default, str) else (positive, "N")
        parser.add_argument("--" + name.replace("_", "-"), type=kind, default=default, metavar=metavar, help=meaning)
    options = parser.parse_args()
    options.distribution = options.distribution.resolve()
    options.systems = [name for name in SYSTEMS if name in options.systems]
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


def describe_machine():
    model = re.search(r"Model name:\s*(.*)", run("env", "LC_ALL=C", "lscpu"))[1]
    gib = os.sysconf("SC_PHYS_PAGES") * os.sysconf("SC_PAGE_SIZE") / 2**30
    return f"{len(os.sched_getaffinity(0))} cores ({model}) and {gib:.0f} GiB of memory"


def initial_results(options):
    """Returns the interrupted run, or else the published results of the systems that will not be measured."""
    settings = {name: getattr(options, name) for name, _, _ in SETTINGS} | dict(machine=describe_machine())
    jars = b"".join(jar.read_bytes() for jar in sorted(options.distribution.glob("lib/*/skerry-*.jar")))
    plan = dict(systems=options.systems, build=hashlib.sha256(jars).hexdigest(), output=str(options.output.resolve()))
    if CHECKPOINT.exists() and not options.restart:
        results = load(CHECKPOINT)
        before = results["settings"] | results["plan"]
        if changed := {key: before[key] for key, value in (settings | plan).items() if before[key] != value}:
            sys.exit(f"the interrupted run used {changed}; repeat its options, or discard it with --restart")
        progress("resuming the interrupted run")
        return results
    results = dict(settings=settings, commit=run(*GIT, "rev-parse", "--short", "HEAD").strip(), systems={})
    published = options.output / page.RESULTS
    if published.exists() and load(published)["systems"].keys() - set(options.systems):
        results = load(published)
        if results["settings"] != settings:
            sys.exit(f"{published} was measured with {results['settings']}; measure all systems, or use --output")
    started = time.strftime("%F %H:%M UTC", time.gmtime())
    results["systems"] |= {name: dict(started=started, rounds=[]) for name in options.systems}
    return results | dict(plan=plan)


def warm_up_passes(name, options):
    compiles = SYSTEMS[name].cluster not in (SeaweedFs, MooseFs) and name != "skerry-mount-wan"
    return options.warm_up if compiles else 1


def prepare(options, results, scratch):
    # HDFS frees deleted files at once. The other systems may keep them for the whole run.
    files = 1 + sum(options.rounds + warm_up_passes(name, options) for name in options.systems
                    if "write" in SYSTEMS[name].workloads and not name.startswith("hdfs"))
    needed_mib = 3 * files * options.mib + 4096
    if shutil.disk_usage(scratch).free < needed_mib * MIB:
        sys.exit(f"{WORK} needs {needed_mib / 1024:.0f} GiB of free space; set PEERS_WORK or lower --mib")
    for name, tree in ("untar", options.tree), ("untar-wan", options.wan_tree):
        run(*GIT, "archive", "-o", scratch / f"{name}.tar", results["commit"], tree)
        run("tar", "xf", scratch / f"{name}.tar", "-C", scratch, "--one-top-level")
    os.environ.update(XDG_STATE_HOME=str(scratch), SKERRY_JAVA=str(tools.jdk(options.distribution).parent))
    if not options.no_warm and any(SYSTEMS[name].cluster is Skerry for name in options.systems):
        progress("building Skerry's startup caches")
        run(options.distribution / "bin/skerry", "warm")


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


def run_workloads(title, client):
    samples = {}
    for workload, sample in client.run_workloads():
        progress(f"{title}: {client.name}: {page.describe(workload, sample)}")
        samples[workload] = sample
    return samples


def measure_idle(clients, seconds):
    time.sleep(2 * seconds)
    with contextlib.ExitStack() as stack:
        samples = {client.name: dict(idle=stack.enter_context(cpu.measure(client.cluster.pids)))
                   for client in clients if "idle" in client.system.workloads}
        time.sleep(5 * seconds if samples else 0)
    return samples


def run_rounds(clients, options, results):
    for client in clients:
        passes = warm_up_passes(client.name, options)
        for number in range(passes):
            run_workloads(f"warm-up {number + 1}/{passes}", client)
        client.warming_up = False
    for number in range(options.rounds):
        title = f"round {number + 1}/{options.rounds}"
        first = number * len(clients) // options.rounds
        pending = [client for client in clients[first:] + clients[:first]
                   if len(results["systems"][client.name]["rounds"]) == number]
        if not pending:
            continue
        progress(f"{title}: idle")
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
        prepare(options, results, scratch)
        names = [name for name in options.systems if len(results["systems"][name]["rounds"]) < options.rounds]
        run_rounds(start_clients(stack, Context(options.distribution, scratch), names, results), options, results)
        del results["plan"]
        save(options.output / page.RESULTS, results)
        CHECKPOINT.unlink()


def main():
    options = parse_options()
    if not importlib.util.find_spec("matplotlib"):
        sys.exit("the chart needs Matplotlib; install it with: apt-get install python3-matplotlib")
    if not options.render:
        measure(options)
    progress(f"wrote {page.render(load(options.output / page.RESULTS), options.output)}")


if __name__ == "__main__":
    try:
        main()
    except KeyboardInterrupt:
        progress("interrupted; run the same command to resume")
        sys.exit(130)
