#!/usr/bin/env python3
"""Varve from Python 3, with the standard library alone.

Usage: client.py increment | watch | lock    (reads VARVE_URL and VARVE_TOKEN)
"""
import contextlib, http.client, json, os, random, sys, threading, time, uuid
import urllib.error, urllib.parse, urllib.request

URL = os.environ.get("VARVE_URL", "http://127.0.0.1:8080")
AUTH = {"Authorization": "Bearer " + os.environ["VARVE_TOKEN"]} if "VARVE_TOKEN" in os.environ else {}


def request(path, body=None, headers=None):
    """Returns the open response; None, after a pause, if the server may respond later."""
    try:
        return urllib.request.urlopen(urllib.request.Request(URL + path, body, {**AUTH, **(headers or {})}), timeout=15)
    except urllib.error.HTTPError as error:
        if error.code not in (429, 502, 503, 504):
            return error
    except (OSError, http.client.HTTPException):
        pass
    time.sleep(0.5)
    return None


def txn(compare=(), success=(), failure=(), once=True):
    """Runs a transaction, and retries it for 2 minutes. With once, the server applies it only once."""
    body = json.dumps({"compare": compare, "success": success, "failure": failure}).encode()
    headers = {"Content-Type": "application/json", **({"Idempotency-Key": str(uuid.uuid4())} if once else {})}
    deadline = time.monotonic() + 120
    while time.monotonic() < deadline:
        response = request("/v1/txn", body, headers)
        if response:
            with response, contextlib.suppress(OSError, http.client.HTTPException):
                result = json.load(response)
                if response.status == 200:
                    return result
                if result["code"] not in ("IDEMPOTENCY_IN_PROGRESS", "TRANSACTION_CONFLICT"):
                    raise RuntimeError(result["detail"])
            time.sleep(0.1)
    raise TimeoutError(f"No response from {URL}. The transaction may or may not be committed.")


def transact(keys, function):
    """Reads keys, and writes the dict that function returns for their values, unless one has changed: then it retries."""
    while True:
        read = txn(success=[{"get": {"key": key}} for key in keys], once=False)
        entries = [result["get"]["entry"] for result in read["results"]]
        writes = function(*(entry and entry["value"] for entry in entries))
        unchanged = [{"key": key, "revision": {"eq": entry["revision"]}} if entry else {"key": key, "exists": False}
                     for key, entry in zip(keys, entries)]
        if txn(unchanged, [{"put": {"key": key, "value": value}} for key, value in writes.items()])["succeeded"]:
            return writes
        time.sleep(random.uniform(0, 0.005))


def watch(keys, after=None):
    """Yields the events of keys, such as {"prefix": "a/"}, and resumes after each failure.

    Without a position, or if the server no longer has it, it yields {"reset": True} and a snapshot.
    The parts of a commit above 1 MiB may repeat.
    """
    while True:
        start = {"snapshot": "true"} if after is None else {"after": after}
        response = request("/v1/watch?" + urllib.parse.urlencode({**keys, **start, "progress": "PT5S"}))
        if response:
            with response, contextlib.suppress(OSError, http.client.HTTPException, json.JSONDecodeError):
                if response.status == 410:
                    after = None
                    continue
                if response.status != 200:
                    raise RuntimeError(json.load(response)["detail"])
                if after is None:
                    yield {"reset": True}
                for event in map(json.loads, response):
                    if "goaway" in event or "problem" in event:
                        break
                    yield event
                    revision = event.get("revision", event.get("progress", event.get("snapshotEnd")))
                    if revision is not None and ("part" not in event or event.get("last")):
                        after = f"{response.headers['Varve-Store-Id']}-{revision}"
            time.sleep(0.5)


@contextlib.contextmanager
def lock(name, owner):
    """Waits for the lock that Java's VarveClient.lock(name) uses. Yields its fencing token, and a condition for txn."""
    me, holder, leases = f"{uuid.uuid4()} {owner}", name + "/_holder", name + "/_leases/"
    fence, lease, released = {"key": holder, "value": {"eq": me}}, None, threading.Event()
    held = {"key": holder, "value": me, "ttl": "PT15S"}

    def renew():
        while not released.wait(5):
            # The holder's key expires with the lease. Once it is rewritten, its content type has the token.
            txn([fence], [touch, {"put": {**held, "contentType": f"text/plain;token={claim['revision']}"}}], once=False)

    try:
        while True:
            if lease is None:
                join = {"put": {"key": {"prefix": leases, "revision": True}, "value": me, "ttl": "PT15S"}}
                lease = txn(success=[join])["results"][0]["put"]["key"]
            ahead, touch = {"start": leases, "end": lease}, {"touch": {"key": lease, "ttl": "PT15S"}}
            claim = txn([{"key": lease, "value": {"eq": me}}, {"range": ahead, "count": {"eq": 0}}],
                        [touch, {"put": held}],
                        [touch, {"scan": {**ahead, "reverse": True, "limit": 1}}], once=False)
            if claim["succeeded"]:
                break
            renewal, scan = claim["results"]
            if renewal["touch"]["touched"] and scan["scan"]["entries"]:
                # Any event will do: at least one comes every 5 s, in time for the next renewal.
                next(watch({"key": scan["scan"]["entries"][0]["key"]}, claim["revision"]))
            else:
                lease = None
        threading.Thread(target=renew, daemon=True).start()
        yield claim["revision"], fence
    finally:
        released.set()
        if lease:
            leave = {"delete": {"key": lease}}
            txn([fence], [leave, {"delete": {"key": holder}}], [leave], once=False)


if __name__ == "__main__":
    sys.stdout.reconfigure(line_buffering=True)
    if sys.argv[1:] == ["increment"]:
        for _ in range(20):
            transact(["demo/counter"], lambda count: {"demo/counter": str(int(count or 0) + 1)})
    elif sys.argv[1:] == ["watch"]:
        for event in watch({"prefix": "demo/"}):
            if "reset" in event:
                print("snapshot")
            for deleted in event.get("deletedRanges", []):
                print(f"{deleted.get('start', '')}..{deleted.get('end', '')} (deleted)")
            for entry in [event["entry"]] if "entry" in event else event.get("changes", []):
                print(entry["key"], entry.get("value", "(deleted)"))
    elif sys.argv[1:] == ["lock"]:
        with lock("locks/report", "python") as (token, fence):
            input(f"Holding the lock with token {token}. Press Enter to write and release.\n")
            written = txn([fence], [{"put": {"key": "report", "value": "by python"}}])["succeeded"]
            print("Written." if written else "Refused: the lock is lost.")
    else:
        sys.exit(__doc__)
