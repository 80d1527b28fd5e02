"""Times the Python and TypeScript clients and the command line beside PostgreSQL's usual clients.

    compare.py VARVE POSTGRESQL_BIN [PATTERN]

VARVE is the command, such as packaging/varve. PATTERN selects rows by their names. The README of
the benchmarks has the setup.
Both servers have default settings. Each figure is the median of three alternating rounds.
"""

import contextlib
import json
import os
import re
import signal
import socket
import statistics
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable, Iterator
from pathlib import Path

import psycopg
import varve

HERE = Path(__file__).parent
ROUNDS, SECONDS, WARM_SECONDS, KEYS, JOBS = 3, 1.5, 3, 2000, 1500

# The calls at a time of each workload. The programs python_calls.py and calls.mjs define them.
WORKLOADS = {
    "get": (1, 32),
    "put": (1, 32),
    "transfer": (1, 32),
    "scan": (1,),
    "job": (8,),
    "load": (1,),
    "get-64k": (1,),
    "put-64k": (1,),
}
SCHEMA = """
    CREATE TABLE kv (k text PRIMARY KEY, v text);
    CREATE TABLE loaded (k text PRIMARY KEY, v text);
    CREATE TABLE job (id bigserial PRIMARY KEY, v text, due timestamptz DEFAULT now());
    CREATE INDEX ON job (due, id);
    CREATE TABLE result (id bigint PRIMARY KEY, v text)
"""


def free_port() -> int:
    with socket.create_server(("127.0.0.1", 0)) as listener:
        return int(listener.getsockname()[1])


@contextlib.contextmanager
def running(command: list[str], user: str | None = None) -> Iterator[None]:
    quiet = subprocess.DEVNULL
    with subprocess.Popen(command, user=user, cwd="/", stdout=quiet, stderr=quiet) as server:
        try:
            yield
        finally:
            server.send_signal(signal.SIGINT if user else signal.SIGTERM)


def fill(client: varve.Client, database: psycopg.Connection) -> None:
    rows = [(f"k/{n:04}", "v" * 100) for n in range(KEYS)]
    rows += [(f"a/{n:04}", "1000") for n in range(KEYS)]
    rows += [(f"l/{n}", os.urandom(32 << 10).hex()) for n in range(100)]
    client.bulk_load(varve.Put(*row) for row in rows)
    database.execute(SCHEMA)
    database.cursor().executemany("INSERT INTO kv VALUES (%s, %s)", rows)
    database.execute("ANALYZE")


def compare(name: str, rate: Callable[[str], float]) -> None:
    rounds = [(rate("varve"), rate("postgresql")) for _ in range(ROUNDS)]
    ours, theirs = (statistics.median(rates) for rates in zip(*rounds, strict=True))
    low, middle, high = sorted(own / other for own, other in rounds)
    print(
        f"{name:24}{ours:9.1f}/s{theirs:9.1f}/s{middle:7.2f} ({low:.2f} to {high:.2f})", flush=True
    )


def measure(
    program: list[str], workload: str, callers: int, prepare: Callable[[str], None], name: str
) -> None:
    """Starts a program that runs one round for each line, and so stays warm."""
    pipe = subprocess.PIPE
    with subprocess.Popen(
        [*program, workload, str(callers)], stdin=pipe, stdout=pipe, text=True
    ) as child:

        def rate(server: str, seconds: float = SECONDS) -> float:
            assert child.stdin and child.stdout
            prepare(server)
            print(json.dumps([server, seconds, JOBS]), file=child.stdin, flush=True)
            return float(child.stdout.readline())

        rate("varve", WARM_SECONDS)
        rate("postgresql", SECONDS / 2)
        compare(name, rate)


def main(command: str, programs: str, pattern: str = "") -> None:
    port, other_port = free_port(), free_port()
    user = "nobody" if os.geteuid() == 0 else None  # PostgreSQL refuses to run as root
    url, dsn = f"http://127.0.0.1:{port}", f"postgresql://postgres@127.0.0.1:{other_port}"
    os.environ |= {"VARVE_URL": url, "DSN": dsn}
    with contextlib.ExitStack() as stack:
        directory = Path(stack.enter_context(tempfile.TemporaryDirectory()))
        directory.chmod(0o777)
        where = ["-D", str(directory / "postgresql")]
        initdb = [
            f"{programs}/initdb",
            "-Upostgres",
            "--auth=trust",
            "--locale=C",
            "--encoding=UTF8",
            *where,
        ]
        subprocess.run(initdb, user=user, cwd="/", check=True, stdout=subprocess.DEVNULL)
        listen = ["-h", "127.0.0.1", "-p", str(other_port), "-k", ""]
        stack.enter_context(running([f"{programs}/postgres", *where, *listen], user))
        settings = [f"--server.port={port}", f"--varve.data-dir={directory}/varve"]
        stack.enter_context(running([command, "serve", *settings]))
        client = stack.enter_context(varve.Client(retry_for=120))
        client.get("started")
        database = stack.enter_context(psycopg.connect(dsn, autocommit=True))
        fill(client, database)

        def add_jobs(server: str) -> None:
            if server == "varve":
                client.commit(*[varve.Enqueue("jobs", "x" * 100)] * JOBS)
            else:
                many = "INSERT INTO job (v) SELECT repeat('x', 100) FROM generate_series(1, %s)"
                database.execute(many, (JOBS,))
                database.execute("VACUUM ANALYZE job")

        # The server's compiler needs more calls than a round has.
        node, python = (
            ["node", str(HERE / "calls.mjs")],
            [sys.executable, str(HERE / "python_calls.py")],
        )
        for workload in "put", "get", "transfer", "scan":
            line = json.dumps(["varve", 3 * WARM_SECONDS, 0])
            subprocess.run(
                [*node, workload, "32"],
                input=line,
                text=True,
                check=True,
                stdout=subprocess.DEVNULL,
            )
        print(f"{'':24}{'Varve':>11}{'PostgreSQL':>11}  Ratio")
        for language, program in ("Python", python), ("TypeScript", node):
            for workload, counts in WORKLOADS.items():
                for callers in counts:
                    if re.search(pattern, name := f"{language} {workload} {callers}"):
                        prepare = add_jobs if workload == "job" else lambda _: None
                        measure(program, workload, callers, prepare, name)
        if re.search(pattern, name := "command line get 1"):
            psql = [f"{programs}/psql", dsn, "-Atc", "SELECT v FROM kv WHERE k = 'k/0001'"]
            commands = {"varve": [command, "get", "k/0001"], "postgresql": psql}
            compare(name, lambda server: starts_per_second(commands[server]))


def starts_per_second(command: list[str], starts: int = 7) -> float:
    def seconds() -> float:
        began = time.monotonic()
        subprocess.run(command, check=True, stdout=subprocess.DEVNULL)
        return time.monotonic() - began

    return 1 / statistics.median(seconds() for _ in range(starts))


if __name__ == "__main__":
    main(os.path.abspath(sys.argv[1]), os.path.abspath(sys.argv[2]), *sys.argv[3:])
