"""Prints how soon each alert fired and cleared, from the files of a drill in the current directory. Fails if an alert was missed."""
import re
import sys


def rows(file):
    return [(int(time), *rest) for time, *rest in (line.rstrip("\n").split("\t") for line in open(file))]


def first(events, what, key, since):
    return next((time for time, kind, name, _ in events if (kind, name) == (what, key) and time >= since), None)


def span(start, end):
    return "**never**" if start is None or end is None else "%d:%02d" % divmod(end - start, 60)


steps, received, rules = rows("steps.tsv"), rows("received.tsv"), open("rules.yml").read()
scaled = dict(re.findall(r"alert: Varve(\w+) # (\d+) times", rules))
untried = {".".join(rule) for rule in re.findall(r"alert: Varve(\w+).*?severity: (\w+)", rules, re.S)}
table, expected = [], set()
for caused, _, key, cause in (step for step in steps if step[1] == "cause"):
    name, severity = key.split("@")[0].split(".")[:2]
    fired = first(received, "firing", key, caused)
    mended = first(steps, "remedy", key, caused)
    remedy = next((text for time, *step, text in steps if [time, *step] == [mended, "remedy", key]), "")
    cleared = fired and mended and first(received, "resolved", key, max(fired, mended))
    note = f" (durations ÷ {scaled[name]})" if name in scaled else ""
    again = {(time, key) for time, *event, _ in received if event == ["firing", key] and fired and fired <= time <= (cleared or fired)}
    table.append(f"| Varve{name}{note} | {severity} | {cause} | {span(caused, fired)}{' †' * (len(again) > 1)} | {remedy} | "
                 f"{span(mended, cleared)} |")
    expected |= again
    untried.discard(f"{name}.{severity}")
table += ["| Varve%s | %s | **never** caused | | | |" % tuple(rule.split(".")) for rule in untried]
print("| Alert | Severity | Cause | Fired after | Remedy | Cleared after |\n|---|---|---|--:|---|--:|", *sorted(table), sep="\n")

others = {}
for time, status, key, _ in received:
    if status == "firing" and (time, key) not in expected:
        alert, where = key.split("@")
        name, *details = alert.split(".")
        stays = "" if first(received, "resolved", key, time) else ", **never** cleared"
        others.setdefault(where, set()).add(f"Varve{name} ({', '.join(details)}{stays})")
more = [f"| `{where}` | {', '.join(sorted(alerts))} |" for where, alerts in sorted(others.items())]
print("\n| Server | Other alerts that fired |\n|---|---|", *more, sep="\n")
sys.exit(any("**never**" in row or row.startswith("| `healthy`") for row in table + more))
