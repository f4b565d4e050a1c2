"""Renders the raw results as a table, a chart and the sizing model."""
import re
import sys
import textwrap
from statistics import median
from typing import Callable, NamedTuple

from comparison import model
from comparison.clusters import ROUND_TRIP_MILLIS
from comparison.markdown import number, table
from comparison.systems import SYSTEMS, THREADS
from harness import REPOSITORY

RESULTS = "benchmarks.json"
RESULTS_WITHOUT_SHA = "benchmarks-without-sha.json"
CHART = "images/benchmarks.svg"
ROLES = "client", "metadata", "storage", "jit"
MAX_OTHER_CORES = 0.5
MAX_JIT_SHARE = 0.05


class Metric(NamedTuple):
    unit: str
    value: Callable
    higher_is_better: bool
    cpu_unit: str
    cpu_divisor: Callable


THROUGHPUT = Metric("MB/s", lambda s: s["count"] / s["seconds"] / 1e6, True, "s/GiB", lambda s: s["count"] / 2**30)
RATE = Metric("ops/s", lambda s: s["count"] / s["seconds"], True, "ms/op", lambda s: s["count"] / 1000)
DURATION = Metric("seconds", lambda s: s["seconds"], False, "ms/file", lambda s: s["count"] / 1000)
LOAD = Metric("% of a core", lambda s: 100 * sum(s["cpu"][role] for role in ROLES) / s["seconds"], False,
              "%", lambda s: s["seconds"] / 100)
WORKLOADS = {
    "write": ("Sequential write", THROUGHPUT),
    "read": ("Cold sequential read", THROUGHPUT),
    "create": ("Create 4 KiB files", RATE),
    "open": ("Read 4 KiB files", RATE),
    "create-chunk": ("Create 32 KiB files", RATE),
    "stat": ("Uncached stat", RATE),
    "untar": ("Untar", DURATION),
    "untar-wan": (f"Untar at {ROUND_TRIP_MILLIS} ms round trip", DURATION),
    "idle": ("Idle servers", LOAD),
}


def describe(workload, sample):
    title, metric = WORKLOADS[workload]
    return f"{title}: {number(metric.value(sample))} {metric.unit}"


def measured(results, workload):
    """Returns the results of the systems that ran a workload, by label."""
    return {system.label: results["systems"][name] for name, system in SYSTEMS.items()
            if name in results["systems"] and workload in results["systems"][name]["rounds"][0]}


def series(results, workload):
    """Returns the samples of a workload by system label."""
    return {label: [samples[workload] for samples in system["rounds"]]
            for label, system in measured(results, workload).items()}


def cells(results, workload):
    """Returns by system label: the median and range, the ratio, the cold figure, and the CPU time of each role."""
    metric, reference, by_label = WORKLOADS[workload][1], None, {}
    for label, system in measured(results, workload).items():
        samples = [each[workload] for each in system["rounds"]]
        values = [metric.value(sample) for sample in samples]
        if reference is None:
            reference, ratio = median(values), ""
        else:
            ratio = f"{reference / median(values) if metric.higher_is_better else median(values) / reference:.2f}"
        disturbed = median(sample["cpu"]["other"] / sample["seconds"] for sample in samples) > MAX_OTHER_CORES
        capped = system.get("warm_up", {}).get(workload, {}).get("capped", False)
        marks = " †" * disturbed + " ‡" * capped
        cold = system.get("cold", {}).get(workload)
        costs = [median(sample["cpu"][role] / metric.cpu_divisor(sample) for sample in samples) for role in ROLES]
        by_label[label] = (f"{number(median(values))} ({number(min(values))}–{number(max(values))}){marks}", ratio,
                           number(metric.value(cold)) if cold else "", *map(number, costs))
    return by_label


def rows(results):
    for workload, (title, metric) in WORKLOADS.items():
        if by_label := cells(results, workload):
            yield f"**{title}**", metric.unit, "", metric.unit, *[metric.cpu_unit] * len(ROLES)
            yield from ((label, *row) for label, row in by_label.items())


def masked_rows(results, masked):
    for workload, (title, metric) in WORKLOADS.items():
        if by_label := cells(masked, workload):
            normal = cells(results, workload)
            yield f"**{title}**", metric.unit, "", metric.unit, "", metric.cpu_unit, metric.cpu_unit
            for label, (result, ratio, _, client, _, storage, _) in by_label.items():
                yield label, *normal.get(label, ("", ""))[:2], result, ratio, client, storage


def with_footnotes(*blocks):
    yield from blocks
    if "†" in "".join(blocks):
        yield f"† Kernel threads and other processes used more than {MAX_OTHER_CORES} cores during this measurement."
    if "‡" in "".join(blocks):
        yield f"‡ The warm-up reached its limit before JIT compilation fell below {MAX_JIT_SHARE:.0%} of CPU time."


def results_table(results, *more_blocks):
    header = "System", "Median (range)", "Ratio", "First pass", "Client CPU", "Metadata CPU", "Storage CPU", "JIT CPU"
    return with_footnotes(table(header, rows(results)), *more_blocks)


def masked_section(results, masked):
    settings = masked["settings"]
    first = min(system["started"] for system in masked["systems"].values())
    yield (f"A separate run on {first} masked the CPU's SHA extensions in all systems. Rounds: {settings['rounds']}, "
           f"with streams of {settings['mib']} MiB ([raw results]({RESULTS_WITHOUT_SHA})). The CPU times are from that "
           "run.")
    yield table(("System", "With SHA", "Ratio", "SHA masked", "Ratio", "Client CPU", "Storage CPU"),
                masked_rows(results, masked))


def conditions(results, file):
    settings, systems = results["settings"], results["systems"]
    versions = {f"{SYSTEMS[name].label.split()[0]} {system['version']}" for name, system in systems.items()}
    first = min(system["started"] for system in systems.values())
    text = (f"Measured on {first} with {settings['machine']}: {', '.join(sorted(versions))}. Rounds: "
            f"{settings['rounds']} ([raw results]({file})). Sequential workloads use one stream of "
            f"{settings['mib']} MiB. Small-file workloads use {THREADS} threads for up to {settings['seconds']} s.")
    for workload, tree in ("untar", settings["tree"]), ("untar-wan", settings["wan_tree"]):
        if samples := next(iter(series(results, workload).values()), None):
            text += (f" {WORKLOADS[workload][0]} unpacks {'this repository' if tree == '.' else f'only `{tree}`'} "
                     f"({samples[0]['count']:,} files).")
    if later := [f"`{name}`" for name, system in systems.items() if system["started"] != first]:
        text += f" Measured later, without alternating with the rest: {', '.join(later)}."
    return text


def results_section(results, masked):
    yield conditions(results, RESULTS)
    yield f"![Bar charts of the medians and ranges in the following table]({CHART})"
    yield ("A ratio above 1 means that the workload's first row is better by that factor. The first pass runs before "
           "any warm-up. CPU time is the sum over all processes of a role, and thus over all replicas. JIT compilation "
           "is counted separately.")
    yield from results_table(results, *(masked_section(results, masked) if masked else ()))


def draw_panel(axes, workload, samples_by_label):
    title, metric = WORKLOADS[workload]
    for label, samples in samples_by_label.items():
        values = [metric.value(sample) for sample in samples]
        middle = median(values)
        bars = axes.barh(label, middle, xerr=[[middle - min(values)], [max(values) - middle]], height=0.65,
                         color="#2f7fc1" if label.startswith("Skerry") else "#b4bcc4", error_kw=dict(linewidth=1))
        axes.bar_label(bars, [number(middle)], padding=4)
    better = "higher" if metric.higher_is_better else "lower"
    axes.set_title(f"{title}\n{metric.unit}, {better} is better", loc="left", fontsize=10)
    axes.set(xticks=[], xmargin=0.2, ylim=(max(4, len(samples_by_label)) - 0.5, -0.5))
    axes.tick_params(length=0)
    axes.spines[:].set_visible(False)


def draw_chart(results, path):
    import matplotlib.figure  # imported late, so that compare.py can explain its absence

    panels = [workload for workload in WORKLOADS if workload != "create-chunk" and series(results, workload)]
    lines = max(1, (len(panels) + 1) // 2)
    with matplotlib.rc_context({"font.size": 9, "svg.fonttype": "none", "svg.hashsalt": "skerry"}):
        figure = matplotlib.figure.Figure(figsize=(9.5, 1.9 * lines), layout="constrained")
        for index, workload in enumerate(panels):
            draw_panel(figure.add_subplot(lines, 2, index + 1), workload, series(results, workload))
        path.parent.mkdir(exist_ok=True)
        figure.savefig(path, metadata=dict(Date=None))


def replace_section(text, name, blocks):
    body = "\n\n".join(block if block.startswith("|") else textwrap.fill(block, 120, break_on_hyphens=False)
                       for block in blocks)
    begin, end = f"<!-- begin generated {name} -->", f"<!-- end generated {name} -->"
    text, count = re.subn(f"(?s){begin}.*{end}", lambda _: f"{begin}\n\n{body}\n\n{end}", text)
    if count != 1:
        sys.exit(f"docs/benchmarks.md must contain {begin} and {end}; add them and use --render")
    return text


def render(results, masked, directory):
    """Writes the chart and the page, and returns the path of the page. masked is a run without SHA, or None."""
    text = replace_section((REPOSITORY / "docs/benchmarks.md").read_text(), "results", results_section(results, masked))
    rounds = results["systems"].get("skerry", {}).get("rounds", [{}])
    complete = rounds[0].keys() >= model.WORKLOADS
    text = replace_section(text, "model", model.section(rounds) if complete else ["Skerry was not measured in full."])
    draw_chart(results, directory / CHART)
    path = directory / "benchmarks.md"
    path.write_text(text)
    return path
