"""Faults, as context managers that take a machine and a random number generator, and the choice of a round's faults."""
import contextlib
import functools
import os
import random
import signal
import subprocess

from machines import network, run

fault = contextlib.contextmanager


@fault
def kill(machine, _):
    machine.kill()
    yield
    machine.start()


@fault
def pause(machine, _):
    process = machine.process
    process.send_signal(signal.SIGSTOP)
    yield
    process.send_signal(signal.SIGCONT)


def isolate(machine, _):
    return network.cut(machine)


@fault
def cut_power(machine, _):
    with machine.disk.lock:
        machine.may_exit = True
        machine.disk.lose_power()
        machine.kill()
        yield
        machine.disk.power_on()
    machine.may_exit = False
    machine.start()


@fault
def fill_disk(machine, _):
    filler = machine.disk.directory / "lost+found/filler"
    subprocess.run(["fallocate", "--length", "1T", filler], capture_output=True)  # keeps what it could allocate
    yield
    filler.unlink()


@fault
def hang_disk(machine, _):
    run("fsfreeze", "--freeze", machine.disk.directory)
    try:
        yield
    finally:
        run("fsfreeze", "--unfreeze", machine.disk.directory)


@fault
def rot(machine, rng):
    """Flips bits in chunk data. A corrupt chunk index would need an operator."""
    for path in sorted(machine.disk.directory.rglob("*.sst")):
        with contextlib.suppress(FileNotFoundError), open(path, "r+b", buffering=0) as file:
            size = os.fstat(file.fileno()).st_size
            footer = os.pread(file.fileno(), 4096, max(0, size - 4096))
            if size and (path.parent.name == "open" or b"external_sst" in footer):
                for offset in (rng.randrange(size) for _ in range(1 + size // 20_000_000)):
                    (byte,) = os.pread(file.fileno(), 1, offset)
                    os.pwrite(file.fileno(), bytes([byte ^ 1 << rng.randrange(8)]), offset)
    yield


@fault
def move_clock(machine, rng):
    machine.set_clock(rng.choice([-1, 1]) * rng.choice([45, 600, 3 * 3600]))
    yield
    machine.set_clock(0)


COMMON = [kill, pause, isolate, move_clock]
# A metadata server stops when its disk is full.
RESTARTING = {kill, cut_power, fill_disk}


class Schedule:
    """Draws faults from shuffled decks, so that even a short run has most kinds."""

    def __init__(self, installation, seed):
        self.site, self.rng, self.decks = installation, random.Random(seed), {}
        site = installation
        # These stay in the cluster. They are not restarted while `sparing` is set.
        self.observed = [site.metadata[0], site.storage[0], site.worker, site.gateway, site.mirror, site.replica,
                         site.mounts[0], site.syncs[0], site.application]
        self.sparing = False

    def draw(self, lane, cards):
        if not self.decks.get(lane):
            self.decks[lane] = self.rng.sample(range(len(cards)), len(cards))
        return cards[self.decks[lane].pop()]

    def victim(self, machines, taken, is_spared):
        machines = [it for it in machines if it not in taken and not (is_spared and it in self.observed)]
        taken += (chosen := self.rng.sample(machines, min(1, len(machines))))
        return chosen[0] if chosen else None

    def operation(self, taken):
        """Returns an operator's change, and its arguments."""
        site, namespace = self.site, self.rng.choice(["team", "archive"])
        function, *arguments = self.draw("operator", [
            (site.rotate_namespace_key, namespace), (site.reencrypt, namespace), (site.rotate_master_key,),
            (site.rotate, "--mac"), (site.rotate, "--ca"), (site.transcode, self.rng.choice(["rs-2-2", "rs-3-2"])),
            (site.replace_storage_node, site.storage), (site.lose_storage_node, site.storage),
            (site.replace_metadata_server, site.metadata)])
        return function, [self.victim(it, taken, True) if isinstance(it, list) else it for it in arguments]

    def next_round(self):
        """Returns an operator's change with its arguments, and the faults as (name, machine, context manager)."""
        site, taken, faults = self.site, [], []
        operation, arguments = self.operation(taken)

        def cut_link(machine, rng):
            return network.cut(machine, rng.choice([it for it in site.metadata + site.storage if it != machine]))

        def add(kind, machines):
            # Bit rot and the loss of a node can together destroy both replicas that a write has waited for.
            kind = pause if kind == rot and operation == site.lose_storage_node else kind
            machines = [it for it in machines if kind != move_clock or it != site.store]
            if machine := self.victim(machines, taken, self.sparing and kind in RESTARTING):
                rng = random.Random(self.rng.random())
                faults.append((kind.__name__, machine, functools.partial(kind, machine, rng)))

        disks = [cut_power, fill_disk, hang_disk]
        add(self.draw("metadata", [*COMMON, *disks, cut_link]), site.metadata)
        add(self.draw("storage", [*COMMON, *disks, cut_link, rot, rot]), site.storage)
        if self.rng.random() < 0.3:
            add(self.rng.choice([*COMMON, cut_power]), site.metadata + site.storage)
        add(self.draw("services", COMMON), [site.worker, site.gateway, site.mirror, site.replica, site.store])
        kind = self.draw("clients", [*COMMON, *COMMON, cut_link, cut_power, fill_disk])
        add(kind, site.syncs if kind in disks else [*site.mounts, *site.syncs, site.application])
        return operation, arguments, faults
