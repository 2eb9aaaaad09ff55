"""The requests that tests send to a node's HTTP API."""

import json
from abc import ABC, abstractmethod
from typing import Any

from harness.web import Response


class ApiClient(ABC):
    @abstractmethod
    def api(self, method: str, path: str, body: object = None, token: str = "") -> Response:
        """Sends a request to the HTTP API, by default as an admin."""

    def execute(self, *statements: str) -> None:
        """Runs one transaction. If this returns, the node has acknowledged it."""
        self.api("POST", "/v1/transactions", statements).ok()

    def rows(self, query: str) -> list[list[Any]]:
        events = map(json.loads, self.api("POST", "/v1/queries", query).ok().splitlines())
        return [event["row"][1] for event in events if "row" in event]

    def column(self, query: str) -> list[Any]:
        return [row[0] for row in self.rows(query)]

    def health(self) -> dict[str, Any]:
        """Returns the fields of /v1/health, also if the node is unhealthy."""
        response = self.api("GET", "/v1/health?failure_status=200")
        return dict(json.loads(response.ok())["response"])

    def accepts(self, token: str) -> bool:
        """Returns whether the HTTP API authenticates a token."""
        response = self.api("POST", "/v1/queries", "SELECT 1", token)
        return response.status != 401 and bool(response.ok())


def headers(token: str) -> dict[str, str]:
    """Returns the headers of a JSON request. An empty token is not sent."""
    authorization = {"Authorization": f"Bearer {token}"} if token else {}
    return {"Content-Type": "application/json"} | authorization
