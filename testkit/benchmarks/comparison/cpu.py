"""Measures the elapsed time and the CPU time of groups of processes."""
import contextlib
import os
import resource
import time
from pathlib import Path

TICKS_PER_SECOND = os.sysconf("SC_CLK_TCK")


def process_seconds(pid):
    return time.clock_gettime(~pid << 3 | 2)  # the result of clock_getcpuclockid(3) on Linux


def thread_seconds(pid):
    seconds = {}
    for task in Path(f"/proc/{pid}/task").iterdir():
        with contextlib.suppress(FileNotFoundError, ProcessLookupError):
            name, _, rest = (task / "stat").read_text().partition("(")[2].rpartition(")")
            seconds[task.name, name] = sum(map(int, rest.split()[11:13])) / TICKS_PER_SECOND
    return seconds


def machine_seconds():
    user, nice, system, _, _, irq, softirq = map(int, Path("/proc/stat").read_text().split()[1:8])
    return (user + nice + system + irq + softirq) / TICKS_PER_SECOND


def children_seconds():
    return sum(resource.getrusage(resource.RUSAGE_CHILDREN)[:2])


def jit_share(sample):
    """Returns the fraction of a system's CPU time that its JIT compilers used."""
    used = sample["cpu"]
    return used["jit"] / max(used["client"] + used["metadata"] + used["storage"] + used["jit"], 1e-9)


def settle(max_seconds):
    """Writes dirty pages, and waits until the machine uses less than 0.4 cores."""
    os.sync()
    for _ in range(2 * max_seconds):
        before = machine_seconds()
        time.sleep(0.5)
        if machine_seconds() - before < 0.2:
            return


@contextlib.contextmanager
def measure(pids_by_role):
    """Yields a sample, and then adds "seconds" and "cpu" to it. The latter has CPU seconds for:

    client, metadata, storage   all processes of the role, without JIT compilation; finished children are clients
    jit                         the compiler threads of all roles
    other                       the rest of the machine, including kernel threads
    leader, commit              the busiest metadata process, and Skerry's busiest commit loop; part of metadata
    """
    roles = {pid: role for role, pids in pids_by_role.items() for pid in pids}
    threads = {pid: thread_seconds(pid) for pid in roles}
    processes = {pid: process_seconds(pid) for pid in roles}
    machine, children, start = machine_seconds(), children_seconds(), time.monotonic()
    sample = {}
    yield sample
    seconds = time.monotonic() - start
    used = {pid: process_seconds(pid) - processes[pid] for pid in roles}
    cpu = dict(client=children_seconds() - children, metadata=0, storage=0, jit=0, leader=0, commit=0)
    cpu["other"] = max(0, machine_seconds() - machine - sum(used.values()) - cpu["client"])
    for pid, role in roles.items():
        by_thread = [(key[1], total - threads[pid].get(key, 0)) for key, total in thread_seconds(pid).items()]
        jit = min(used[pid], sum(value for name, value in by_thread if "CompilerThre" in name))
        cpu["jit"] += jit
        cpu[role] += used[pid] - jit
        if role == "metadata":
            cpu["leader"] = max(cpu["leader"], used[pid] - jit)
            cpu["commit"] = max([cpu["commit"], *(value for name, value in by_thread if name.startswith("commit-"))])
    sample.update(seconds=round(seconds, 4), cpu={key: round(value, 4) for key, value in cpu.items()})
