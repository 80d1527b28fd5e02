"""Requests and responses, whether they travel over HTTP or as frames."""

import json
from dataclasses import dataclass
from typing import Any
from urllib.parse import quote, urlencode

import httpx

from ._model import Json, to_url

_encoder = json.JSONEncoder(ensure_ascii=False, separators=(",", ":"), check_circular=False)


@dataclass(slots=True)
class Request:
    """A call of the HTTP API. Its `route` may contain `{key}` or `{id}`, which `subject` replaces.

    A request with a `timeout` of its own may wait for a lock, a job or a change.
    """

    method: str
    route: str
    headers: dict[str, str]
    body: bytes = b""
    subject: bytes = b""
    query: str = ""
    timeout: float | None = None
    is_stream: bool = False

    @property
    def target(self) -> str:
        if "{key}" in self.route:
            path = f"/v1/kv-b64/{to_url(self.subject)}"
        else:
            path = self.route.replace("{id}", self.subject.decode())
        return f"{path}?{self.query}" if self.query else path

    def with_message(self, message: str | None) -> "Request":
        if message is not None:
            self.headers["Varve-Message"] = quote(message)
        return self


@dataclass(slots=True)
class Response:
    """The names of `headers` are in lower case. A `stream` from `url` replaces `content`."""

    status: int
    headers: dict[str, str]
    content: bytes
    stream: httpx.Response | None = None
    url: str = ""

    def json(self) -> Any:
        return json.loads(self.content.decode())


def get(route: str, query: Json) -> Request:
    return Request("GET", route, {}, query=urlencode(query))


def post(route: str, body: Json, timeout: float | None = None) -> Request:
    content = _encoder.encode(body).encode()
    return Request("POST", route, {"Content-Type": "application/json"}, content, timeout=timeout)
