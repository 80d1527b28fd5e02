#!/usr/bin/env python3
"""Measures the throughput that a scrub costs at its default rate, and its processor time. Needs wrk and Linux.

One server is under a load of four reads to one write. Its scrub runs for about 10 s and then rests as long, and the seconds
of both kinds are compared. Two servers would differ by more than the scrub costs.
"""
import argparse
import json
import os
import re
import statistics
import subprocess
import tempfile
import time
import urllib.request
from pathlib import Path

KEYS = 16_000
VALUE_BYTES = 4000
KEYS_PER_REQUEST = 500

LOAD = """
request = function()
  if math.random(5) == 1 then return wrk.format("PUT", "/v1/kv/written" .. math.random(10000), nil, "value") end
  return wrk.format("GET", "/v1/kv/k" .. (math.random(%d) - 1))
end
"""


class Server:
    def __init__(self, command, directory, port):
        self.url = f"http://127.0.0.1:{port}"
        settings = [f"--varve.data-dir={directory}", f"--server.port={port}", "--varve.scrub.interval=20s",
                    "--varve.rocksdb.sst-target-size=8MB", "--varve.log.keep-bytes=8MB", "--varve.log.segment-bytes=4MB",
                    "--varve.prune.keep-age=1s"]  # small files, so that each second of a pass reads some
        self.process = subprocess.Popen(command + settings, stdout=subprocess.DEVNULL)

    def await_start(self):
        while self.process.poll() is None:
            try:
                return self.call("/readyz")
            except OSError:
                time.sleep(0.2)
        raise SystemExit("A server has ended.")

    def call(self, path, body=None):
        request = urllib.request.Request(self.url + path, body, {"Content-Type": "application/json"})
        with urllib.request.urlopen(request) as response:
            return response.read().decode()

    def fill(self, keys):
        for first in range(0, keys, KEYS_PER_REQUEST):
            puts = [{"put": {"key": f"k{i}", "value": os.urandom(VALUE_BYTES // 2).hex()}}
                    for i in range(first, first + KEYS_PER_REQUEST)]
            self.call("/v1/txn", json.dumps({"success": puts}).encode())

    def scrub_totals(self):
        """The bytes and the processor seconds of the scrub so far."""
        read = float(re.search(r"^varve_scrub_bytes_total\S* (\S+)", self.call("/actuator/prometheus"), re.M)[1])
        threads = Path(f"/proc/{self.process.pid}/task").iterdir()
        return read, sum(cpu_seconds(thread) for thread in threads)

    def run(self, script, seconds):
        """Returns the requests per second."""
        said = subprocess.check_output(["wrk", "-t1", "-c16", f"-d{seconds}s", "-s", script, self.url], text=True)
        if "Non-2xx" in said:
            raise SystemExit(said)
        return float(re.search(r"Requests/sec:\s+(\S+)", said)[1])

    def stop(self):
        self.process.terminate()
        self.process.wait()


def cpu_seconds(thread):
    try:
        is_scrub = (thread / "comm").read_text().startswith("varve-scrub")
        return int((thread / "schedstat").read_text().split()[0]) / 1e9 if is_scrub else 0
    except OSError:  # the thread has ended
        return 0


def compare(server, script, seconds):
    rates = {False: [], True: []}
    first = before = server.scrub_totals()
    for _ in range(seconds):
        rate = server.run(script, 1)
        after = server.scrub_totals()
        rates[after[0] > before[0]].append(rate)
        before = after
    off, on = (statistics.mean(rates[is_on]) for is_on in (False, True))
    error = sum(statistics.variance(some) / len(some) for some in rates.values()) ** 0.5
    read, cpu = ((end - start) / len(rates[True]) for end, start in zip(before, first))
    print(f"{off:.0f}/s in {len(rates[False])} s without, {on:.0f}/s in {len(rates[True])} s with a scrub")
    print(f"cost: {100 * (1 - on / off):.1f} % of the throughput, standard error {100 * error / off:.1f}")
    print(f"scrub: {read / 2**20:.1f} MiB/s, {cpu:.4f} processor seconds per second")


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--seconds", type=int, default=120)
    parser.add_argument("--warmup", type=int, default=70)
    parser.add_argument("--port", type=int, default=18480)
    parser.add_argument("command", nargs="+", help="starts a server, such as: -- java -jar varve.jar")
    options = parser.parse_args()
    with tempfile.TemporaryDirectory() as work:
        server = Server(options.command, f"{work}/data", options.port)
        try:
            server.await_start()
            server.fill(KEYS)
            Path(work, "load.lua").write_text(LOAD % KEYS)
            server.run(f"{work}/load.lua", options.warmup)
            compare(server, f"{work}/load.lua", options.seconds)
        finally:
            server.stop()


main()
