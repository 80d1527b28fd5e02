"""Derives the blocking client from the source of the asyncio client, as httpcore does."""

import re
import shutil
from pathlib import Path

from hatchling.builders.hooks.plugin.interface import BuildHookInterface

REPLACEMENTS = {
    r"\basync (def|with|for)\b": r"\1",
    r"\bawait ": "",
    r"\bAwaitable\[(\w+)\]": r"\1",
    r" \| AsyncIterable\[.*?\]|\bAsyncIterable, ": "",
    r"\bAwaitable, ": "",
    r"\bAsync(Client|Generator|Iterator|ExitStack)\b": r"\1",
    r"\bAbstractAsyncContextManager\b": "AbstractContextManager",
    r"\bStopAsyncIteration\b": "StopIteration",
    r"\basynccontextmanager\b": "contextmanager",
    r"\b__a(enter|exit|iter|next)__\b": r"__\1__",
    r"\ba(close|closing|iter_bytes|next|read)\b": r"\1",
    r"_with_asyncio\b": "_with_threads",
    r"\bvarve\.asyncio\b": "varve",
}


def to_blocking(source: str) -> str:
    for pattern, replacement in REPLACEMENTS.items():
        source = re.sub(pattern, replacement, source)
    return source


def generate(package: Path) -> None:
    target = package / "_blocking"
    shutil.rmtree(target, ignore_errors=True)
    target.mkdir()
    for file in (package / "_async").glob("*.py"):
        (target / file.name).write_text(to_blocking(file.read_text("utf-8")), "utf-8")


class BlockingClientHook(BuildHookInterface):
    def initialize(self, version: str, build_data: dict[str, object]) -> None:
        generate(Path(self.root, "src", "varve"))
