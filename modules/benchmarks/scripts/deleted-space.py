#!/usr/bin/env python3
"""Deletes all keys of a new store with default settings, and prints when they and their SST files are gone.

  deleted-space.py JAR range|expiry KEYS VALUE_BYTES [--random] [--space] [-- SETTING...]
"""
import argparse
import base64
import datetime
import http.client
import json
import os
import socket
import subprocess
import tempfile
import time

BATCH_BYTES = 4 << 20
BATCH_KEYS = 5000
PATIENCE_S = 1200


def call(method, path, body=None):
    connection = http.client.HTTPConnection("127.0.0.1", port, timeout=300)
    connection.request(method, path, body and json.dumps(body), {"Content-Type": "application/json"} if body else {})
    response = connection.getresponse()
    text = response.read()
    if response.status >= 300:
        raise OSError(f"{method} {path}: {response.status} {text[:200]}")
    return json.loads(text) if text else None


def wait_for(what, condition, pause_s):
    deadline = time.monotonic() + PATIENCE_S
    while time.monotonic() < deadline:
        try:
            if condition():
                return
        except OSError:
            if server.poll() is not None:
                raise
        time.sleep(pause_s)
    raise SystemExit(f"Waited {PATIENCE_S} s for {what}.")


def key(number):
    return "k/%08x" % (number * 2654435761 % 2**32 if options.random else number)


def load(expiry):
    """Puts the keys, with values that do not compress. Returns the key that expires last."""
    step = max(1, min(BATCH_KEYS, BATCH_BYTES // options.value_bytes))
    for first in range(0, options.keys, step):
        keys = [key(number) for number in range(first, min(options.keys, first + step))]
        values = (base64.b64encode(os.urandom(options.value_bytes)).decode() for _ in keys)
        puts = [{"put": {"key": k, "value": {"base64": v}, **expiry}} for k, v in zip(keys, values)]
        wait_for("a batch", lambda: call("POST", "/v1/batch", {"operations": puts}), 1)
    call("POST", "/v1/admin/flush")
    return max(keys)


def sst_bytes():
    return sum(file.stat().st_size for file in os.scandir(directory + "/db") if file.name.endswith(".sst"))


def delete_by_expiry():
    at = time.time() + options.load_seconds
    last = load({"expiresAt": datetime.datetime.fromtimestamp(at, datetime.timezone.utc).isoformat()})
    before = sst_bytes()
    if time.time() > at:
        raise SystemExit("The keys expired during the load. Raise --load-seconds.")
    time.sleep(at - time.time())
    wait_for("the last key", lambda: len(call("GET", "/v1/history?key=" + last)["versions"]) == 2, 0.1)
    print(f"The last key was deleted after {time.time() - at:.1f} s.", flush=True)
    revision = call("GET", "/v1/count?prefix=none")["revision"]
    print("Stored keys:", call("GET", f"/v1/count?revision={revision}")["keys"], flush=True)
    return at, before


def delete_by_range():
    load({})
    deleted = time.time(), sst_bytes()
    call("DELETE", "/v1/entries?prefix=k/")
    return deleted


parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawTextHelpFormatter)
parser.add_argument("jar")
parser.add_argument("how", choices=["range", "expiry"])
parser.add_argument("keys", type=int)
parser.add_argument("value_bytes", type=int)
parser.add_argument("settings", nargs="*")
parser.add_argument("--random", action="store_true", help="put the keys in no order")
parser.add_argument("--space", action="store_true", help="wait until 90 %% of the SST space is back")
parser.add_argument("--load-seconds", type=int, default=30, help="when the keys expire")
options = parser.parse_intermixed_args()

with socket.create_server(("127.0.0.1", 0)) as free:
    port = free.getsockname()[1]
java = os.path.join(os.environ["JAVA_HOME"], "bin", "java") if "JAVA_HOME" in os.environ else "java"
with tempfile.TemporaryDirectory() as directory:
    command = [java, "-Xmx1g", "-jar", options.jar, f"--server.port={port}", "--varve.data-dir=" + directory]
    server = subprocess.Popen(command + options.settings, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
    try:
        wait_for("the start", lambda: call("GET", "/v1/count"), 0.5)
        deleted_at, full_bytes = delete_by_range() if options.how == "range" else delete_by_expiry()
        if options.space:
            wait_for("the space", lambda: sst_bytes() < full_bytes / 10, 1)
            print(f"SST files: {full_bytes:,} bytes, then {sst_bytes():,} after {time.time() - deleted_at:.0f} s.")
    finally:
        server.kill()
        server.wait()
