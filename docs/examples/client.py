#!/usr/bin/env python3
"""A Varve client for Python 3 that needs only the standard library.

Usage: client.py increment | watch | lock    (reads VARVE_URL and VARVE_TOKEN)
"""
import contextlib, http.client, json, os, random, sys, threading, time, uuid
import urllib.error, urllib.parse, urllib.request

URL = os.environ.get("VARVE_URL", "http://127.0.0.1:8080")
AUTH = {"Authorization": "Bearer " + os.environ["VARVE_TOKEN"]} if "VARVE_TOKEN" in os.environ else {}


def request(path, body=None, headers=None):
    """Sends a request, and returns the open response. After a temporary failure, pauses and returns None."""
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
    """Runs a transaction. If `once` is true, the server applies it at most once."""
    return post("/v1/txn", {"compare": compare, "success": success, "failure": failure}, once)


def post(path, fields, once=False):
    """Sends a call, and retries for up to 2 minutes."""
    body = json.dumps(fields).encode()
    headers = {"Content-Type": "application/json", **({"Idempotency-Key": str(uuid.uuid4())} if once else {})}
    deadline = time.monotonic() + 120
    while time.monotonic() < deadline:
        response = request(path, body, headers)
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
    """Reads the keys, passes their values to `function`, and writes the dict that `function` returns.

    Starts again if another client has changed one of the keys in the meantime.
    """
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
    """Yields the watch events for `keys`, such as {"prefix": "a/"}, and resumes the watch after each failure.

    If `after` is None, or the server cannot resume there, yields {"reset": True} and then a snapshot of the keys.
    After a failure, the parts of a commit that is larger than 1 MiB may be yielded a second time.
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
    """Acquires the lock `name`, which is the same lock as Java's VarveClient.lock(name).

    Yields the fencing token, and a condition that makes a `txn` fail if the lock has been lost.
    """
    me, released = {"lock": name, "requestId": str(uuid.uuid4())}, threading.Event()

    def renew(held):
        with contextlib.suppress(RuntimeError):  # the lock is lost
            while not released.wait(5):
                post("/v1/locks/renew", held)

    try:
        token = None
        while token is None:
            token = post("/v1/locks/acquire", {**me, "owner": owner, "maxWait": "PT10S"}).get("token")
        held = {"lock": name, "token": token}
        threading.Thread(target=renew, args=[held], daemon=True).start()
        yield token, {"fence": held}
    finally:
        released.set()
        post("/v1/locks/release", me)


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
