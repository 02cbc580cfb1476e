"""Prints the results of .ci/measurements/tables as Markdown. Usage: markdown.py DIRECTORY PART…

Each part has a function of its name, which gets the part's directory and returns its tables.
"""

import json
import sys
from pathlib import Path

WORKLOADS = {
    "put": "puts",
    "read-linearizable": "linearizable reads",
    "read-local": "local reads",
    "list": "lists of 1,000",
    "mixed": "four linearizable reads per put",
    "watch": "watch deliveries",
    "keep-alive": "keep-alives",
}


def number(value):
    """Rounds to what a benchmark can tell apart."""
    if value is None:
        return "–"
    if isinstance(value, str):
        return value
    digits = 0 if isinstance(value, int) or value == 0 or value >= 10 else 1 if value >= 2 else 2 if value >= 0.1 else 3
    return f"{value:,.{digits}f}"


def pair(first, second):
    return f"{number(first)}/{number(second)}"


def ratio(ours, theirs):
    return ours["perSecond"] / theirs["perSecond"] if theirs["perSecond"] else None


def table(headings, rows):
    lines = ["| " + " | ".join(map(number, row)) + " |" for row in [headings, *rows]]
    return "\n".join([lines[0], "|---" + "|--:" * (len(headings) - 1) + "|", *lines[1:]])


def read(file):
    return json.loads(file.read_text())


class Run:
    """The results of `bench run`. A cell is a workload with a number of calls in flight."""

    def __init__(self, directory):
        self.json = read(directory / "bench.json")
        self.systems = list(dict.fromkeys(row["system"] for row in self.json["cells"]))
        self.cells = list(dict.fromkeys((row["work"], row["outstanding"]) for row in self.json["cells"]))

    def find(self, section, system, cell):
        return next(row for row in self.json[section] if (row["system"], row["work"], row["outstanding"]) == (system, *cell))

    def warm(self, system, cell):
        return self.find("cells", system, cell)["median"]

    def cold(self, system, cell):
        return self.find("warmups", system, cell)

    def table(self, headings, figures):
        return table(["workload", "in flight", *headings], [[WORKLOADS[cell[0]], cell[1], *figures(cell)] for cell in self.cells])


def warm(directory):
    run = Run(directory)
    ours, etcd = run.systems

    def figures(cell):
        warm_ours, warm_etcd = run.warm(ours, cell), run.warm(etcd, cell)
        return [
            ratio(run.cold(ours, cell), run.cold(etcd, cell)),
            ratio(warm_ours, warm_etcd),
            *(pair(each["p50Ms"], each["p99Ms"]) for each in (warm_ours, warm_etcd)),
            pair(warm_ours["serverCpuMicrosPerOperation"], warm_etcd["serverCpuMicrosPerOperation"]),
        ]

    return [run.table(["cold, ratio", "warm, ratio", "p50/p99 in ms", "the same in etcd", "CPU µs per call, ours/etcd's"], figures)]


def others(directory):
    run = Run(directory)
    ours, *peers = run.systems
    times = {(row["work"], row["system"].split("/")[0]): row["medianMs"] and row["medianMs"] / 1000 for row in run.json["times"]}
    events = {"failover": "the leader is killed", "start": "all nodes are restarted"}
    return [
        run.table([f"ratio to {peer}" for peer in peers], lambda cell: [ratio(run.warm(ours, cell), run.warm(p, cell)) for p in peers]),
        table(
            ["seconds until the next put, after", "the registry", *peers],
            [[text, *(times.get((work, system.split("/")[0])) for system in run.systems)] for work, text in events.items()],
        ),
    ]


def latency(directory):
    run = Run(directory)
    return [run.table(run.systems, lambda cell: [run.warm(system, cell)["p50RoundTrips"] for system in run.systems])]


def transports(directory):
    run = Run(directory)
    http3, grpc = run.systems
    return [run.table(["HTTP/3 divided by gRPC"], lambda cell: [ratio(run.warm(http3, cell), run.warm(grpc, cell))])]


lossy = transports


def detection(directory):
    results = {(row["fault"], row["system"]): pair(row["medianSeconds"], row["maxSeconds"]) for row in read(directory / "detection.json")}
    faults, systems = (list(dict.fromkeys(column)) for column in zip(*results))
    return [table(["fault", *systems], [[fault, *(results[fault, system] for system in systems)] for fault in faults])]


def release(directory):
    rounds = read(directory / "release.json")
    steps = {"firstStepSeconds": "the first step, to 5 %", "lastStepSeconds": "the last step, to all", "abortSeconds": "an abort"}
    return [
        table(
            ["", *(f"release {n + 1}" for n in range(len(rounds)))],
            [[text, *(each[key] for each in rounds)] for key, text in steps.items()],
        )
    ]


def fleet(directory):
    phases = {}
    for phase in read(directory / "bench.json")["fleet"]:
        phases.setdefault(phase["system"], []).append(phase)
    # Each gets a system's phases: the start, settling, the steady state, and the loss of the leader.
    rows = {
        "seconds until all have registered": lambda p: p[0]["seconds"],
        "cores used in the steady state": lambda p: p[2]["nodesCores"],
        "MiB of the largest node": lambda p: p[2]["rssBytes"] >> 20,
        "ms from registration to watcher, p50/p99": lambda p: pair(p[2]["p50Ms"], p[2]["p99Ms"]),
        "failed calls, before/after the kill": lambda p: pair(sum(each["failedCalls"] for each in p[:3]), p[3]["failedCalls"]),
        "keep-alives slower than the TTL": lambda p: sum(each["lateKeepAlives"] for each in p),
        "leases lost": lambda p: sum(each["lostLeases"] for each in p),
    }
    return [table(["", *phases], [[text, *(figure(p) if len(p) == 4 else None for p in phases.values())] for text, figure in rows.items()])]


def trickle(directory):
    windows = {}
    for window in read(directory / "bench.json")["trickles"]:
        windows.setdefault(window["system"], []).append(pair(window["p50Ms"], window["p99Ms"]))
    return [table(["p50/p99 in ms", "first 20 s", "next 20 s"], [[system, *figures] for system, figures in windows.items()])]


def overload(directory):
    run = Run(directory)
    (ours,) = run.systems

    def figures(cell):
        row = run.find("cells", ours, cell)
        return [row["median"]["perSecond"], sum(row["errors"].values())]

    return [run.table(["calls/s", "failed calls"], figures)]


def growth(directory):
    return [part.strip() for part in (directory / "growth.md").read_text().split("\n\n") if part.startswith("|")]


def everyday(directory):
    report = read(directory / "everyday.json")
    scales = [f"{scale:g}" for scale in report["scales"]]
    rows = [[row["step"], *(row["results"].get(scale, {}).get("value") for scale in scales)] for row in report["steps"]]
    return [table(["operation", *(f"scale {scale}" for scale in scales)], rows)]


def native(directory):
    run = Run(directory)
    *ours, etcd = run.systems

    def figures(cell):
        return [pair(*(ratio(when(system, cell), when(etcd, cell)) for when in (run.cold, run.warm))) for system in ours]

    return [run.table([f"{system}, cold/warm" for system in ours], figures)]


if __name__ == "__main__":
    for name in sys.argv[2:]:
        try:
            tables = globals()[name](Path(sys.argv[1], name))
        except (FileNotFoundError, LookupError, StopIteration, ValueError) as error:
            tables = [f"This part has no complete results: {error!r}"]
        print(f"## {name}", *tables, sep="\n\n", end="\n\n")
