"""Driver of the monitoring check. Arguments: SKERRY WORK PROMETHEUS_ADDRESS DASHBOARD."""

import json
import math
import re
import subprocess
import sys
import time
import urllib.parse
import urllib.request
from pathlib import Path

SKERRY, _, ADDRESS, DASHBOARD = sys.argv[1:]
TIMEOUT_SECONDS = 90
SELECTOR = re.compile(r"\b(?:skerry_\w+|up\b)(?:\{[^}]*\})?")
HTTP = urllib.request.build_opener(urllib.request.ProxyHandler({}))


def api(path, **parameters):
    with HTTP.open(f"http://{ADDRESS}/api/v1/{path}?{urllib.parse.urlencode(parameters)}", timeout=30) as response:
        return json.load(response)["data"]


def problem(query, labels):
    """Returns why the query has no finite value with all the labels, or None if it has one."""
    try:
        result = api("query", query=query)["result"]
    except OSError as error:
        return str(error)
    series = [it["metric"] for it in result if math.isfinite(float(it["value"][1]))]
    if not series:
        return "no data"
    missing = [label for label in labels if any(label not in it for it in series)]
    return f"no label {', '.join(missing)}" if missing else None


def await_data(description, queries):
    """Waits until each (query, labels) pair has returned data."""
    pending = queries = list(queries)
    if not queries:
        sys.exit(f"{description}: none found")
    deadline = time.monotonic() + TIMEOUT_SECONDS
    while pending := [it for it in pending if problem(*it)]:
        if time.monotonic() > deadline:
            sys.exit("\n".join(f"{problem(query, labels)}: {query}" for query, labels in pending))
        time.sleep(3)
    print(f"{description}: {len(queries)} of {len(queries)} returned data")


def variable_queries(variables):
    for variable in variables:
        if variable["type"] == "query":
            selector, label = re.fullmatch(r"label_values\((.*), (\w+)\)", variable["query"]).groups()
            yield selector, [label]


def panel_queries(panels, values):
    for panel in panels:
        yield from panel_queries(panel.get("panels", []), values)
        for target in panel.get("targets", []):
            query = re.sub(r"\$(\w+)", lambda match: values[match[1]], target["expr"])
            yield query, re.findall(r"\{\{(\w+)\}\}", target.get("legendFormat", ""))


def alert_selectors():
    for group in api("rules")["groups"]:
        for rule in group["rules"]:
            api("query", query=rule["query"])  # fails if the real labels make a match ambiguous
            labels = re.findall(r"\$labels\.(\w+)", str(rule["annotations"]))
            yield from ((selector, labels) for selector in SELECTOR.findall(rule["query"]))


def main():
    dashboard = json.loads(Path(DASHBOARD).read_text())
    variables = dashboard["templating"]["list"]
    defaults = {it["name"]: it.get("allValue", it["current"]["value"]) for it in variables if "current" in it}
    await_data("variable queries", variable_queries(variables))
    await_data("panel queries", panel_queries(dashboard["panels"], defaults | {"__rate_interval": "1m"}))
    await_data("alert selectors", alert_selectors())

    at_risk = 'ALERTS{alertname="SkerryQuorumAtRisk"}'
    await_data("all targets up, quorum safe", [("min(up) == 1", []), (f"absent({at_risk})", [])])
    subprocess.run([SKERRY, "dev", "kill", "m3", "--no-wait"], check=True, stdout=subprocess.DEVNULL)
    await_data("quorum at risk without m3", [(at_risk, ["group"])])


main()
