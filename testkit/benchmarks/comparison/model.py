"""Extrapolates Skerry's measured CPU costs to a large cluster."""
import math
from statistics import median

from comparison.markdown import number, table

WORKLOADS = {"write", "read", "create-chunk", "stat"}

# Assumptions.
NODES = 500
FILES = 10**9
FILE_BYTES = 10**6
REPLICAS = 3
CORES = 16
NETWORK_BYTES_PER_SECOND = 25e9 / 8
DISK_BYTES_PER_SECOND = 4e9

# Measured by testkit/checks/large-cluster; see "A large cluster" in docs/benchmarks.md.
METADATA_BYTES_PER_FILE = 291
IDLE_LEADER_CORES_PER_NODE = 0.21 / 500
MOVED_REPLICAS_PER_SECOND = 1500
RACK_NODES = 12

COMMIT_LOOP = "commit loop of the namespace's metadata group"


def rough(value):
    return number(value, 2)


def section(rounds):
    """Yields the paragraphs and the table of the model."""
    def cost(workload, role):
        """Returns CPU seconds per operation or byte. Threads are measured in ticks of 10 ms."""
        return median(max(0.01, samples[workload]["cpu"][role]) / samples[workload]["count"] for samples in rounds)

    def file_cost(role):
        return cost("create-chunk", role) + FILE_BYTES * cost("write", role)

    def cpu(name, cores, seconds):
        return name, f"{cores:,} core{'s' * (cores > 1)}", f"{number(1000 * seconds)} ms", cores / seconds

    def bandwidth(name, per_node):
        total, needed = NODES * per_node, REPLICAS * FILE_BYTES
        return name, f"{number(total / 1e9)} GB/s", f"{number(needed / 1e6)} MB", total / needed

    limits = sorted([
        cpu(COMMIT_LOOP, 1, cost("create-chunk", "commit")),
        cpu("CPU of the metadata leader", CORES, cost("create-chunk", "leader")),
        cpu("CPU of the storage nodes", NODES * CORES, file_cost("storage")),
        bandwidth("network of the storage nodes", NETWORK_BYTES_PER_SECOND),
        bandwidth("disk bandwidth of the storage nodes", DISK_BYTES_PER_SECOND),
    ], key=lambda limit: limit[-1])
    (first, *_, rate), (second, *_, second_rate) = limits[:2]

    yield (f"The model assumes {NODES} storage nodes, three metadata servers, and one namespace with {FILES:,} files "
           f"of {number(FILE_BYTES / 1e6)} MB and {REPLICAS} replicas. Each server has {CORES} cores like the measured "
           f"ones, a {number(NETWORK_BYTES_PER_SECOND * 8 / 1e9)} Gbit/s link, and SSDs that write "
           f"{number(DISK_BYTES_PER_SECOND / 1e9)} GB/s. A file costs as much CPU as creating a 32 KiB file, plus, on "
           "clients and storage nodes, writing its bytes sequentially.")
    yield table(("Resource", "Capacity", "Cost per file", "Limit, new files/s"),
                [(name[0].upper() + name[1:], *cells, rough(limit)) for name, *cells, limit in limits])
    verdict = (f"**The first bottleneck is the {first}**, at about {rough(rate)} files/s. Loading all files takes at "
               f"least {rough(FILES / rate / 3600)} hours and {rough(rate * file_cost('client'))} client cores.")
    if first == COMMIT_LOOP:
        verdict += (" The loop is one thread, and a namespace cannot span metadata groups. With "
                    f"{math.ceil(second_rate / rate)} namespaces in dedicated groups led by one server, the {second} "
                    "becomes the limit.")
    yield verdict
    yield (f"Each storage node holds {rough(FILES * FILE_BYTES * REPLICAS / NODES / 1e12)} TB in "
           f"{rough(FILES * REPLICAS / NODES / 1e6)} million chunks. Filling its link with large files takes "
           f"{rough(NETWORK_BYTES_PER_SECOND * cost('write', 'storage') / REPLICAS)} cores for writes and "
           f"{rough(NETWORK_BYTES_PER_SECOND * cost('read', 'storage'))} for reads. Every metadata server stores all "
           f"metadata: {rough(FILES * METADATA_BYTES_PER_FILE / 1e9)} GB at the measured {METADATA_BYTES_PER_FILE} bytes "
           f"per file. The leader has CPU for {rough(CORES / cost('stat', 'leader'))} stats/s.")
    rebuild_hours = FILES * REPLICAS / NODES / MOVED_REPLICAS_PER_SECOND / 3600
    yield (f"Heartbeats take {rough(NODES * IDLE_LEADER_CORES_PER_NODE)} cores of the leader. Repair is limited by the "
           f"number of chunks before their size: at the {MOVED_REPLICAS_PER_SECOND:,} replicas/s that a leader "
           f"scheduled on two shared cores, rebuilding one node takes {rough(rebuild_hours)} hours, and a rack of "
           f"{RACK_NODES} takes {rough(RACK_NODES * rebuild_hours)}.")
