"""Process control, options and reporting for compare.py, sync.py, mirror.py and s3.py."""
import argparse
import contextlib
import fcntl
import os
import shutil
import signal
import statistics
import subprocess
import sys
import tempfile
import time
from collections import defaultdict
from pathlib import Path

NAME = Path(sys.argv[0]).stem
BENCHMARKS = Path(__file__).resolve().parent
REPOSITORY = BENCHMARKS.parents[1]
CHECK_HELPERS = REPOSITORY / "testkit/checks/lib"
SKERRY = Path(os.environ.get("SKERRY_DISTRIBUTION", REPOSITORY / "deploy/target/skerry"), "bin/skerry")
WORK = Path(os.environ.get("PEERS_WORK", Path(tempfile.gettempdir(), "peers-data"))).resolve()
LOCK = os.environ.get("PEERS_LOCK", Path(tempfile.gettempdir(), "bench.lock"))
WITHOUT_SHA = "PEERS_WITHOUT_SHA" in os.environ
TIMEOUT = 900
MIB = 1 << 20
results = defaultdict(list)
running = []


def run(*command):
    result = subprocess.run(command, stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=TIMEOUT)
    if result.returncode != 0:
        sys.exit(f"failed: {' '.join(map(str, command))}\n{(result.stdout + result.stderr)[-2000:]}")
    return result.stdout


def describe_machine():
    return run(BENCHMARKS / "describe-machine").strip()


def build_caches(distribution):
    """Gives a distribution the startup caches that an installed package has."""
    # Builds without bin/warm train even if their caches exist.
    if (distribution / "bin/warm").exists() or not (distribution / "lib/worker.aot").exists():
        progress(f"building the startup caches of {distribution}")
        run(distribution / "bin/skerry", "warm")


def log_of(name):
    return WORK / f"logs/{NAME}-{name}.log"


@contextlib.contextmanager
def spawn(name, *command, **options):
    with open(log_of(name), "w") as log:
        # In its own session, so that Ctrl-C does not stop a server before its clients.
        defaults = dict(stdin=subprocess.DEVNULL, stdout=log, stderr=log, start_new_session=True)
        process = subprocess.Popen(command, **defaults | options)
    running.append((name, process))
    try:
        yield process
    finally:
        running.remove((name, process))
        process.kill()
        process.wait()


def wait_for(description, condition, interval=0.1):
    deadline = time.monotonic() + TIMEOUT
    while True:
        with contextlib.suppress(FileNotFoundError, ConnectionError):
            if condition():
                return
        for name, process in running:
            if process.poll() is not None:
                sys.exit(f"{name} has exited; see {log_of(name)}")
        if time.monotonic() > deadline:
            sys.exit(f"timed out waiting for {description}")
        time.sleep(interval)


@contextlib.contextmanager
def distant_site(name, round_trip_millis, ports, reverse=False):
    """Yields the prefix that runs a command at a distant site. The ports are that site's, or with reverse ours."""
    arguments = *["--reverse"] * reverse, str(round_trip_millis), *map(str, ports)
    with spawn(name, sys.executable, CHECK_HELPERS / "wan-link.py", *arguments) as link:
        wait_for(name, lambda: "ready" in log_of(name).read_text())
        yield "nsenter", "--net", f"--target={link.pid}"


def progress(message):
    print(time.strftime("%T"), message, file=sys.stderr)


def record(metric, system, value):
    results[metric, system.name].append(value)
    progress(f"{metric}: {system.name} {value:.3f}")


@contextlib.contextmanager
def measure(metric, system, counter=time.monotonic):
    before = counter()
    yield
    record(metric, system, counter() - before)


def memory_mib(process, field):
    return int(Path(f"/proc/{process.pid}/status").read_text().split(field + ":")[1].split()[0]) / 1024


def sizes(root):
    return {path.relative_to(root): path.stat().st_size for path in root.rglob("*") if path.is_file()}


def generated_path(number):
    return f"d{number // 10_000}/d{number // 100}/f{number}"


def generate_tree(parent, count):
    tree = Path(tempfile.mkdtemp(dir=parent))
    for number in range(count):
        path = tree / generated_path(number)
        if number % 100 == 0:
            path.parent.mkdir(parents=True)
        path.write_bytes(os.urandom(200))
    return tree


def positive(text):
    if int(text) < 1:
        raise ValueError(text)
    return int(text)


def distribution(text):
    if not Path(text, "bin/skerry").exists():
        raise argparse.ArgumentTypeError(f"{text} is not a Skerry distribution")
    return Path(text).resolve()


def add_baseline_option(parser):
    parser.add_argument("--baseline", type=distribution, metavar="DIR", help="another Skerry distribution to measure")


def parse_options(description, sections, systems, numbers, baseline=False):
    parser = argparse.ArgumentParser(description=description, formatter_class=argparse.ArgumentDefaultsHelpFormatter)
    for name, choices in ("sections", sections), ("systems", systems):
        parser.add_argument("--" + name, nargs="+", choices=choices, default=choices, help=f"the {name} to run")
    for name, default, meaning in numbers:
        parser.add_argument("--" + name, type=positive, default=default, metavar="N", help=meaning)
    parser.add_argument("--no-warm", action="store_true", help="skip skerry warm")
    if baseline:
        add_baseline_option(parser)
    return parser.parse_args()


def report():
    if not results:
        return
    print(f"Measured with {describe_machine()}.\n")
    print("| measurement | system | median | range | samples |\n|---|---|---|---|---|")
    for (metric, system), values in sorted(results.items()):
        print(f"| {metric} | {system} | {statistics.median(values):.2f} | {min(values):.2f} to {max(values):.2f} "
              f"| {len(values)} |")


@contextlib.contextmanager
def isolated(programs, warm):
    """Restarts the script in a new network namespace, and yields an exit stack and a scratch directory."""
    for program in "unshare", "ip", *programs:
        if not shutil.which(program):
            sys.exit(f"{program}: not found")
    if os.environ.get("PEERS_ISOLATED") != str(os.getpid()):
        os.environ["PEERS_ISOLATED"] = str(os.getpid())
        os.execvp("unshare", ["unshare", "--net", sys.executable, *sys.argv])
    run("ip", "link", "set", "lo", "up")
    for number in signal.SIGTERM, signal.SIGHUP:
        if signal.getsignal(number) != signal.SIG_IGN:
            signal.signal(number, lambda *_: sys.exit("terminated"))
    (WORK / "logs").mkdir(parents=True, exist_ok=True)
    with contextlib.ExitStack() as stack:
        fcntl.flock(stack.enter_context(open(LOCK, "a")), fcntl.LOCK_EX)
        scratch = Path(stack.enter_context(tempfile.TemporaryDirectory(prefix=f"{NAME}-", dir=WORK)))
        for variable in "SKERRY_CLUSTER", "SKERRY_AS", "SKERRY_CONFIG", "SKERRY_MIRROR_DIR":
            os.environ.pop(variable, None)
        os.environ["SKERRY_DIR"] = str(scratch / "server")
        os.environ["SKERRY_NO_S3"] = "1"
        os.environ["SKERRY_WARM"] = "0"  # no training during a measurement
        os.environ["XDG_STATE_HOME"] = str(scratch / "state")
        if warm:
            build_caches(SKERRY.parents[1])
        stack.callback(report)
        try:
            yield stack, scratch
        finally:
            for number in signal.SIGINT, signal.SIGTERM, signal.SIGHUP:
                signal.signal(number, signal.SIG_IGN)
            progress("cleaning up")
