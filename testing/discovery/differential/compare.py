"""Compares two responses."""

import json
from collections.abc import Iterator
from typing import Any

from discovery.differential.known import ACCEPTED, MISSING_FIELDS, REJECTED, Known
from harness.web import Response

# These describe Consul's own agent, or have keys that it adds, so only their types are compared.
OPAQUE = {"DebugConfig", "Stats", "TaggedAddresses", "ServiceTaggedAddresses", "NodeMeta"}

# The values of these must be equal, not only their types.
EQUAL = {"Service", "ServiceID", "ServiceName", "CheckID", "Address", "Notes", "Key", "Value"}

Difference = Known | str


def compare(ours: Response, theirs: Response, reasons: set[Known]) -> Iterator[Difference]:
    """Yields the reason for each known difference, and a description of each other one."""
    if ours.status == theirs.status:
        if ours.status < 300 and reasons & REJECTED and ours.body:
            yield f"accepted despite {reasons}"
        else:
            excuses = sorted(reasons & {Known.FALSE, Known.NUMBERING}, key=str)
            for each in _compare_content(ours, theirs):
                yield excuses[0] if excuses and isinstance(each, str) else each
    elif ours.status == 400 and reasons & REJECTED:
        yield from reasons & REJECTED
    elif theirs.status == 500 and ours.status in (400, 404):
        yield Known.STATUS
    elif Known.FALSE in reasons:
        yield Known.FALSE
    elif reasons & ACCEPTED and (theirs.status >= 400 or ours.status == 404):
        yield from reasons & ACCEPTED
    else:
        own, other = (f"{each.status} {each.body[:90]!r}" for each in (ours, theirs))
        yield f"status {own}, but in Consul {other}"


def _compare_content(ours: Response, theirs: Response) -> Iterator[Difference]:
    if (
        ours.status in (200, 404)
        and "X-Consul-Index" in theirs.headers
        and ours.body
        and "X-Consul-Index" not in ours.headers
    ):
        yield "no X-Consul-Index"
    if theirs.headers["Content-Type"] == "application/json" and theirs.body and ours.status < 300:
        if ours.headers["Content-Type"] == "application/json":
            yield from _compare_json(json.loads(ours.body), json.loads(theirs.body), "")
        else:
            yield "the response is not JSON"


def _is_server(value: Any) -> bool:
    return isinstance(value, dict) and value.get("Service") == "consul"


def _compare_json(ours: Any, theirs: Any, path: str) -> Iterator[Difference]:
    name = path.rpartition(".")[2]
    if theirs is None and ours in ([], {}):
        yield Known.NULL
    elif type(ours) is not type(theirs):
        yield f"{path} is {str(ours)[:60]}, but in Consul {str(theirs)[:60]}"
    elif (
        name in OPAQUE
        or path.endswith(("Node.Meta", "[].Meta"))
        or path in (".Meta", ".Member.Tags", "[].Tags")
    ):
        return
    elif isinstance(theirs, dict):
        for key, value in theirs.items():
            if key in ours:
                yield from _compare_json(ours[key], value, f"{path}.{key}")
            elif (
                key in MISSING_FIELDS
                or (name == "Definition" and value in ("", "0s", None, False))
                or key in OPAQUE
                or key == "consul"
            ):
                yield Known.FIELDS
            else:
                yield f"{path}.{key} is missing"
    elif isinstance(theirs, list):
        theirs = [each for each in theirs if not _is_server(each)]
        if len(ours) != len(theirs):
            yield f"{path} has {len(ours)} elements, but in Consul {len(theirs)}"
            return
        for own, other in zip(sorted(ours, key=_order), sorted(theirs, key=_order), strict=True):
            yield from _compare_json(own, other, f"{path}[]")
    elif (name in EQUAL or name == "Tags[]") and ours != theirs:
        yield f"{path} is {str(ours)[:60]!r}, but in Consul {str(theirs)[:60]!r}"


def _order(value: Any) -> str:
    if not isinstance(value, dict):
        return str(value)
    if isinstance(value.get("Service"), dict):
        return _order(value["Service"])
    keys = ("Node", "CheckID", "ServiceID", "Key") if "Node" in value else ("ID", "CheckID", "Key")
    return str([value.get(key) for key in keys])
