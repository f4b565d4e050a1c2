"""The driver of the outage check. Usage: outage-writers.py SKERRY WORK STOPPED_CLUSTER RUNNING_CLUSTER SECONDS"""
import contextlib
import errno
import fcntl
import multiprocessing
import os
import signal
import subprocess
import sys
import time
from pathlib import Path

SKERRY, WORK, STOPPED, RUNNING, SECONDS = sys.argv[1:]
# A stored chunk, one that awaits its receipts, a partly streamed one, and buffered data.
DATA = os.urandom(38 << 20)
LINE = b"a line\n"
# Each writer is a process, because starting a command closes inherited descriptors, which commits.
forks = multiprocessing.get_context("fork")
down, up, written = forks.Event(), forks.Event(), forks.Semaphore(0)
mounts, commands = {}, []


def start(cluster, *arguments, **options):
    commands.append(subprocess.Popen([SKERRY, *arguments], env=dict(os.environ, SKERRY_DIR=cluster), **options))
    return commands[-1]


def run(cluster, *arguments):
    process = start(cluster, *arguments, stdout=subprocess.PIPE)
    output = process.communicate(timeout=300)[0]
    assert process.returncode == 0, arguments
    return output


def await_true(description, condition):
    deadline = time.monotonic() + 120
    while not condition():
        assert time.monotonic() < deadline, f"timed out waiting for {description}"
        time.sleep(0.5)


def log(name):
    return Path(f"{name}.log").read_text()


def mount(cluster, name, options):
    os.mkdir(name)
    with open(f"{name}.log", "w") as file:
        mounts[name] = start(cluster, "mount", "-f", "-o", options, "/demo", name, stdout=file, stderr=file)
    await_true(f"the mount {name}", lambda: " mounted /" in log(name))


def expect_eio(call, *arguments):
    try:
        call(*arguments)
    except OSError as error:
        assert error.errno == errno.EIO, error
    else:
        raise AssertionError(f"{call.__name__} succeeded")


def finish(fd, data):
    assert os.write(fd, data) == len(data)
    os.fsync(fd)
    os.close(fd)


def idle(fd, data):
    up.wait()
    finish(fd, data)


def failed_sync(fd, data):
    expect_eio(os.fsync, fd)
    idle(fd, data)


def failed_write(fd, data):
    done = 0
    while done < len(data):
        try:
            done += os.write(fd, data[done:done + (1 << 20)])
        except OSError:
            up.wait()
    os.close(fd)


def failed_close(fd, data):
    os.write(fd, data)
    expect_eio(os.close, fd)


def doomed(fd, _):
    with contextlib.suppress(ConnectionAbortedError):  # a forced unmount
        os.fsync(fd)


def fenced(fd, _):
    up.wait()
    expect_eio(os.fsync, fd)


def write(path, data, flags, scenario):
    """Writes data once before the outage; the scenario writes it again."""
    signal.signal(signal.SIGTERM, signal.SIG_DFL)
    fd = os.open(path, os.O_WRONLY | os.O_CREAT | flags, 0o444)
    if scenario is fenced:
        fcntl.flock(fd, fcntl.LOCK_EX)
    assert os.write(fd, data) == len(data)
    written.release()
    down.wait()
    scenario(fd, data)


def writer(*arguments):
    process = forks.Process(target=write, args=arguments, name=arguments[0], daemon=True)
    process.start()
    assert written.acquire(timeout=120), arguments[0]
    return process


SCENARIOS = [
    ("suspended/large", DATA, 0, finish),
    ("suspended/log", LINE, os.O_APPEND, finish),
    ("suspended/locked", LINE, 0, fenced),
    ("hard/waiting", DATA, 0, finish),
    ("soft/synced", DATA, os.O_APPEND, failed_sync),
    ("soft/streamed", DATA, os.O_APPEND, failed_write),
    ("soft/closed", LINE, os.O_APPEND, failed_close),
    ("soft/idle", LINE, 0, idle),
]


def check_termination(victims):
    await_true("the outage to be logged", lambda: "not responding" in log("hard"))
    for victim, number in zip(victims, [signal.SIGKILL, signal.SIGTERM] * 2):
        os.kill(victim.pid, number)
        victim.join(20)
        assert victim.exitcode == -number, f"{victim.name} could not be killed"
    print("waiting programs were killed")
    mounts["terminated"].terminate()
    run(STOPPED, "unmount", "--force", "forced")
    for name in "terminated", "forced":
        mounts[name].wait(90)
    print("waiting mounts were stopped")


def main():
    mount(RUNNING, "suspended", "commit=0")
    mount(STOPPED, "soft", "soft")
    for name in "hard", "terminated", "forced":
        mount(STOPPED, name, "hard,threads=2,commit=0")
    names = ["hard/a", "hard/b", "hard/c", "terminated/d", "forced/e"]
    victims = [writer(name, LINE, 0, doomed) for name in names]
    writers = [writer(*scenario) for scenario in SCENARIOS]
    piped = start(STOPPED, "put", "-", "/demo/piped", stdin=subprocess.PIPE)
    piped.stdin.write(DATA)
    run(STOPPED, "dev", "kill", "all", "--no-wait")
    piped.stdin.close()
    put = start(RUNNING, "put", "-", "/demo/put", stdin=subprocess.PIPE)
    put.stdin.write(DATA)
    for process in put, mounts["suspended"]:
        process.send_signal(signal.SIGSTOP)
    end = time.monotonic() + int(SECONDS)
    down.set()
    print(f"outage of {SECONDS} s started")
    check_termination(victims)
    time.sleep(max(0, end - time.monotonic()))

    for process in put, mounts["suspended"]:
        process.send_signal(signal.SIGCONT)
    run(STOPPED, "dev", "start")
    up.set()
    print("outage ended")
    put.communicate(DATA, timeout=120)
    assert put.returncode == 0 and run(RUNNING, "cat", "/demo/put") == DATA * 2, "put failed"
    assert piped.wait(120) == 0 and run(STOPPED, "cat", "/demo/piped") == DATA, "put did not wait for the cluster"
    for process, (path, data, _, scenario) in zip(writers, SCENARIOS):
        process.join(120)
        assert process.exitcode == 0, f"{path} failed"
        name, file = path.split("/")
        cluster = RUNNING if name == "suspended" else STOPPED
        expected = b"" if scenario is fenced else data * 2
        await_true(f"the content of {path}", lambda: run(cluster, "cat", f"/demo/{file}") == expected)
        print(f"{path}: {'fenced' if scenario is fenced else 'complete'}")
    assert log("hard").count("metadata servers not responding") == log("hard").count("metadata servers OK") == 1


os.chdir(WORK)
signal.signal(signal.SIGTERM, lambda *_: sys.exit(1))
try:
    main()
finally:
    for command in commands:
        command.kill()
    for directory in mounts:
        subprocess.run(["fusermount3", "-quz", directory], check=False)
