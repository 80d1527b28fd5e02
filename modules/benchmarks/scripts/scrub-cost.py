#!/usr/bin/env python3
"""Measures the throughput that a scrub costs at its default rate, and its processor time. Needs wrk and Linux.

Two servers get the same data. One scrubs without a pause between passes, the other never. They take turns under the
same load, four reads to one write, and the one that waits is stopped.
"""
import argparse
import json
import os
import re
import shutil
import signal
import statistics
import subprocess
import tempfile
import time
import urllib.request
from pathlib import Path

VALUE_BYTES = 4000
KEYS_PER_REQUEST = 500

LOAD = """
request = function()
  if math.random(5) == 1 then return wrk.format("PUT", "/v1/kv/written" .. math.random(10000), nil, "value") end
  return wrk.format("GET", "/v1/kv/k" .. (math.random(%d) - 1))
end
"""


class Server:
    def __init__(self, command, directory, port, interval):
        self.url = f"http://127.0.0.1:{port}"
        settings = [f"--varve.data-dir={directory}", f"--server.port={port}", f"--varve.scrub.interval={interval}"]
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
        """Continues the server for one round, and returns its requests per second."""
        self.process.send_signal(signal.SIGCONT)
        said = subprocess.check_output(["wrk", "-t1", "-c16", f"-d{seconds}s", "-s", script, self.url], text=True)
        self.process.send_signal(signal.SIGSTOP)
        if "Non-2xx" in said:
            raise SystemExit(said)
        return float(re.search(r"Requests/sec:\s+(\S+)", said)[1])

    def stop(self):
        self.process.send_signal(signal.SIGCONT)
        self.process.terminate()
        self.process.wait()


def cpu_seconds(thread):
    try:
        is_scrub = (thread / "comm").read_text().startswith("varve-scrub")
        return int((thread / "schedstat").read_text().split()[0]) / 1e9 if is_scrub else 0
    except OSError:  # the thread has ended
        return 0


def compare(off, on, script, options):
    for server in off, on:
        server.await_start()
    on.process.send_signal(signal.SIGSTOP)
    for server in off, on:
        server.run(script, options.warmup)
    on.process.send_signal(signal.SIGCONT)
    before = on.scrub_totals()
    on.process.send_signal(signal.SIGSTOP)
    rates = {off: [], on: []}
    for turn in range(options.rounds):
        for server in (off, on) if turn % 2 == 0 else (on, off):
            rates[server].append(server.run(script, options.seconds))
        print(f"round {turn + 1}: {rates[off][-1]:.0f}/s without, {rates[on][-1]:.0f}/s with a scrub", flush=True)
    on.process.send_signal(signal.SIGCONT)
    read, cpu = ((after - first) / (options.rounds * options.seconds) for after, first in zip(on.scrub_totals(), before))
    print(f"cost: {100 * (1 - statistics.mean(rates[on]) / statistics.mean(rates[off])):.1f} % of the throughput")
    print(f"scrub: {read / 2**20:.1f} MiB/s, {cpu:.4f} processor seconds per second")


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--megabytes", type=int, default=400)
    parser.add_argument("--rounds", type=int, default=5)
    parser.add_argument("--seconds", type=int, default=16)
    parser.add_argument("--warmup", type=int, default=30)
    parser.add_argument("--port", type=int, default=18480)
    parser.add_argument("command", nargs="+", help="starts a server, such as: -- java -jar varve.jar")
    options = parser.parse_args()
    keys = options.megabytes * 1_000_000 // VALUE_BYTES
    servers = []
    with tempfile.TemporaryDirectory() as work:
        try:
            servers.append(Server(options.command, f"{work}/off", options.port, "0s"))
            servers[0].await_start()
            servers[0].fill(keys)
            servers[0].call("/v1/admin/flush", b"{}")
            servers.pop().stop()
            shutil.copytree(f"{work}/off", f"{work}/on")
            os.sync()
            Path(work, "load.lua").write_text(LOAD % keys)
            servers.append(Server(options.command, f"{work}/off", options.port, "0s"))
            servers.append(Server(options.command, f"{work}/on", options.port + 1, "1ms"))
            compare(*servers, f"{work}/load.lua", options)
        finally:
            for server in servers:
                server.stop()


main()
