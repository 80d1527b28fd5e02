"""Times each feature through each interface, on a store and on ten times as much.

    features.py VARVE [KEYS [INTERFACE...]]

VARVE is the command, such as packaging/varve. The server has default settings. The store has KEYS
values of 100 bytes in 1,000 folders, and a tenth of them was overwritten in commits of ten keys.
Calls that change nothing show their fastest of three runs. Rows named "floor" do no work of Varve.
HTTP and the command line are always timed. The README of the benchmarks has the other interfaces.
"""

import contextlib
import http.client
import json
import os
import random
import re
import socket
import subprocess
import sys
import tempfile
import time
from collections import defaultdict
from collections.abc import Callable, Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

JSON, NDJSON = "application/json", "application/x-ndjson"
FOLDERS, KEYS_PER_COMMIT, QUEUES = 1000, 10, 100

HERE = Path(__file__).resolve().parent
JAVA = ["java", "--enable-native-access=ALL-UNNAMED"]
INTERFACES: dict[str, list[str | Path]] = {
    "Java": [*JAVA, HERE / "JavaTour.java"],
    "library": [*JAVA, HERE / "LibraryTour.java"],
    "Python": [sys.executable, HERE / "python_tour.py"],
    "TypeScript": ["node", HERE / "tour.mjs"],
    "console": ["node", HERE / "console.mjs"],
}


def key(number: int) -> str:
    return f"data/{number % FOLDERS:03}/{number // FOLDERS:06}"


def put(number: int) -> dict[str, object]:
    return {"put": {"key": key(number), "value": os.urandom(25).hex() * 2}}


class Tour:
    def __init__(self, command: str, directory: Path) -> None:
        with socket.create_server(("127.0.0.1", 0)) as listener:
            self.port: int = listener.getsockname()[1]
        self.command, self.directory = command, directory
        self.seconds: dict[str, list[float]] = defaultdict(list)

    @contextlib.contextmanager
    def server(self) -> Iterator[None]:
        settings = [f"--server.port={self.port}", f"--varve.data-dir={self.directory}/data"]
        with subprocess.Popen([self.command, "serve", *settings], stdout=subprocess.DEVNULL) as run:
            try:
                while run.poll() is None:
                    with contextlib.suppress(OSError):
                        self.call("GET", "/readyz")
                        break
                    time.sleep(0.02)
                yield
            finally:
                run.terminate()

    @contextlib.contextmanager
    def response(
        self, method: str, path: str, body: object = None, form: str = JSON
    ) -> Iterator[http.client.HTTPResponse]:
        text = body if body is None or isinstance(body, bytes) else json.dumps(body)
        headers = {"Accept": f"{form}, */*;q=0.1"} | ({"Content-Type": form} if text else {})
        with contextlib.closing(http.client.HTTPConnection("127.0.0.1", self.port)) as connection:
            connection.request(method, path, text, headers)
            response = connection.getresponse()
            if response.status >= http.HTTPStatus.BAD_REQUEST:
                raise OSError(f"{method} {path}: {response.read()!r}")
            yield response

    def call(self, method: str, path: str, body: object = None, form: str = JSON) -> bytes:
        with self.response(method, path, body, form) as response:
            return response.read()

    def json(self, method: str, path: str, body: object = None) -> Any:
        return json.loads(self.call(method, path, body))

    def time(self, name: str, work: Callable[[], object], runs: int = 1) -> None:
        def seconds() -> float:
            began = time.monotonic()
            work()
            return time.monotonic() - began

        self.seconds[name].append(min(seconds() for _ in range(runs)))
        print(f"{name}: {self.seconds[name][-1]:.3f} s", file=sys.stderr)

    def get(self, name: str, path: str, form: str = JSON) -> None:
        self.time(name, lambda: self.call("GET", path, form=form), 3)

    def post(self, name: str, path: str, body: object = None, form: str = JSON) -> None:
        self.time(name, lambda: self.call("POST", path, body, form))

    def run(self, command: Sequence[str | Path], output: int) -> str:
        return subprocess.run(
            command,
            cwd=self.directory,
            env=os.environ | {"VARVE_URL": f"http://127.0.0.1:{self.port}"},
            stdout=output,
            text=True,
            check=True,
        ).stdout

    def varve(self, line: str) -> None:
        self.run([self.command, *line.split()], subprocess.DEVNULL)

    def interface(self, name: str, *numbers: int) -> None:
        output = self.run([*INTERFACES[name], *map(str, numbers)], subprocess.PIPE)
        print(output, end="", file=sys.stderr)
        for feature, seconds in re.findall(r"(.+)\t(.+)", output):
            self.seconds[f"{name}: {feature}"].append(float(seconds))

    def cli(self, name: str, line: str, runs: int = 1) -> None:
        self.time(f"varve {name}", lambda: self.varve(line), runs)

    def watch(self, name: str, query: str, last: str) -> None:
        def until_last() -> None:
            with self.response("GET", f"/v1/watch?prefix=data/&{query}", form=NDJSON) as lines:
                next(line for line in lines if line.startswith(last.encode()))

        self.time(name, until_last, 3)

    def fill(self, keys: int) -> tuple[int, int]:
        """Returns the revisions before and after the overwrites."""
        lines = "".join(json.dumps(put(n)) + "\n" for n in range(keys)).encode()
        self.post("bulk load", "/v1/bulk", lines, NDJSON)
        before = self.json("PUT", "/v1/kv/quiet/key", "value")["revision"]
        changed = random.sample(range(keys), keys // 10)
        commits = [
            {"operations": [put(n) for n in changed[start : start + KEYS_PER_COMMIT]]}
            for start in range(0, len(changed), KEYS_PER_COMMIT)
        ]
        with ThreadPoolExecutor(8) as pool:
            after = max(pool.map(lambda c: self.json("POST", "/v1/batch", c)["revision"], commits))
        for queue in range(QUEUES):
            jobs = [{"enqueue": {"queue": f"jobs/{queue}", "value": "x"}}] * (keys // 10 // QUEUES)
            self.call("POST", "/v1/txn", {"success": jobs})
        self.post("flush", "/v1/admin/flush")
        return before, after

    def read(self, before: int, after: int) -> None:
        self.get("floor: GET /livez", "/livez")
        self.get("get", f"/v1/kv/{key(7)}")
        self.get("get of the past", f"/v1/kv/{key(7)}?revision={before}")
        self.get("history of a key", f"/v1/history?key={key(7)}")
        self.get("page of a scan", "/v1/entries?prefix=data/")
        self.get("page of the log", "/v1/log?prefix=data/")
        self.get("log of a folder", "/v1/log?prefix=data/007/")
        self.get("log of a quiet key", "/v1/log?prefix=quiet/")
        self.get("changes of a commit", f"/v1/revisions/{after}/changes")
        self.get("page of a diff", f"/v1/diff?prefix=data/&from={before}&values=true")
        self.get("diff of a folder", f"/v1/diff?prefix=data/007/&from={before}&values=true")
        self.get("diff of one commit", f"/v1/diff?prefix=data/&from={after - 1}&to={after}")
        self.get("timeline", "/v1/timeline")
        self.get("timeline of a folder", "/v1/timeline?prefix=data/007/")
        self.get("usage", "/v1/usage?prefix=data/")
        self.get("status", "/v1/status")
        self.get("metrics", "/actuator/prometheus", "text/plain")
        self.get("list of queues", "/v1/queues")
        self.get("count", "/v1/count?prefix=data/")
        self.get("count of the past", f"/v1/count?prefix=data/&revision={before}")
        self.get("scan", "/v1/entries?prefix=data/", NDJSON)
        self.get("scan backward", "/v1/entries?prefix=data/&reverse=true", NDJSON)
        self.get("scan of the past", f"/v1/entries?prefix=data/&revision={before}", NDJSON)
        self.watch("watch from the past", f"after={before}", f'{{"revision":{after},')
        self.watch("watch with a snapshot", "snapshot=true", '{"snapshotEnd"')
        self.cli("version (floor)", "version", 3)
        self.cli("get", f"get {key(7)}", 3)
        self.cli("ls", "ls data/", 3)
        self.cli("du", "du data/", 3)
        self.cli("log", "log --prefix data/", 3)
        self.cli("scan", "scan --prefix data/")
        self.cli("diff", f"diff --prefix data/ --from {before}")
        self.cli("blame", "blame --prefix data/")
        self.cli("export to CSV", "export --force --prefix data/ data.csv")
        self.cli("export", "export --force --prefix data/ data.ndjson")

    def change(self, before: int) -> None:
        self.post("tag", "/v1/tags", {"name": "release", "prefix": "data/"})
        self.call("DELETE", "/v1/tags?name=release&prefix=data/")
        revert = {"prefix": "data/", "revision": before}
        self.post("dry run of a revert", "/v1/revert", revert | {"dryRun": True})
        self.post("revert", "/v1/revert", revert)
        self.call("PUT", f"/v1/kv/{key(7)}", "replaces a secret")
        self.cli("erase of a key", f"erase --yes --wait 10m {key(7)}")
        self.post("prune", "/v1/admin/prune", {"keepVersions": 1, "keepAge": "PT0S"})
        self.post("checkpoint", "/v1/admin/checkpoints")
        self.cli("backup", "backup --force store.tar")
        copy = "cp -R data/db copy && sync copy/* && rm -R copy"
        self.time("floor: cp of the database", lambda: self.shell(copy))
        self.time("delete of all keys", lambda: self.call("DELETE", "/v1/entries?prefix=data/"))
        self.post("flush of that delete", "/v1/admin/flush")
        self.get("count of deleted keys", "/v1/count?prefix=data/")
        self.cli("import", "import --yes data.ndjson")
        self.time("varve restore", lambda: self.restore("store.tar"))

    def shell(self, script: str) -> None:
        subprocess.run(script, shell=True, cwd=self.directory, check=True)

    def restore(self, archive: str) -> None:
        self.varve(f"restore {archive} --replace {self.json('GET', '/v1/status')['storeId']}")

    def empty(self) -> None:
        self.restore("empty.tar")
        for checkpoint in self.json("GET", "/v1/admin/checkpoints")["checkpoints"]:
            self.call("DELETE", f"/v1/admin/checkpoints/{checkpoint['id']}")


def main(command: str, small: str = "100000", *interfaces: str) -> None:
    keys = int(small)
    with tempfile.TemporaryDirectory() as directory:
        tour = Tour(command, Path(directory))
        with tour.server():
            tour.varve("backup empty.tar")
            for size in keys, keys, 10 * keys:  # the first tour warms the server up
                tour.empty()
                before, after = tour.fill(size)
                tour.read(before, after)
                for name in interfaces:
                    tour.interface(name, size, before, after)
                tour.change(before)
        tour.cli("check", "check data")
        with contextlib.ExitStack() as stack:
            tour.time("start", lambda: stack.enter_context(tour.server()))
    print(f"{'Milliseconds':40}{keys:10,}{10 * keys:12,}  Growth")
    for name, (*smaller, large) in tour.seconds.items():
        less = smaller[-1] if smaller else float("nan")
        print(f"{name:40}{less * 1000:10,.1f}{large * 1000:12,.1f}{large / less:8.1f}")


if __name__ == "__main__":
    main(os.path.abspath(sys.argv[1]), *sys.argv[2:])
