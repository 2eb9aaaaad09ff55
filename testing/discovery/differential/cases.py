"""The generator. Each field has a table of valid, odd and invalid values."""

import json
import re
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field
from random import Random
from typing import Any
from urllib.parse import quote

from discovery.differential.known import Known


@dataclass(frozen=True)
class Differs:
    """A value that the two servers treat differently on purpose."""

    reason: Known
    value: Any


@dataclass(frozen=True)
class Invalid:
    """A value that both servers reject. It is drawn less often, so that most cases succeed."""

    value: Any


@dataclass(frozen=True)
class Object:
    """An object with all fields of `base`, some of which `options` replaces or adds."""

    base: Mapping[str, Any]
    options: Mapping[str, Sequence[Any]]


@dataclass
class Case:
    method: str
    path: str
    body: object = None
    file_name: str | None = None  # If set, the body is a definition file, and the request reloads.
    read_back: Sequence[str] = ()  # What to compare after a write.
    undo: Sequence[tuple[str, str, object]] = ()
    reasons: set[Known] = field(default_factory=set)


def unusable(*values: Any) -> list[Any]:
    return [Differs(Known.UNUSABLE, each) for each in values]


def invalid(*values: Any) -> list[Any]:
    return [Invalid(each) for each in values]


def later(*values: Any) -> list[Any]:
    return [Differs(Known.LATER, each) for each in values]


def lenient(*values: Any) -> list[Any]:
    return [Differs(Known.LENIENT, each) for each in values]


Options = Mapping[str, Sequence[Any]]

FLAG: list[Any] = ["", "1", "true", "True", "yes", Differs(Known.FALSE, "false")]
BOOLEAN = ["1", "true", "false", "0", "T", *invalid("maybe")]
DURATION = ["10m", "+1h", "1.5h", "90m30s", "87600h", *invalid("10", "1d", "soon")]

# Clients add these to any request.
PARAMETERS: dict[str, Sequence[Any]] = {
    "dc": ["dc1", "", *invalid("nowhere")],
    "wait": ["30000ms", "-5ms", "+30s", "0", "1h", "", *lenient("5", "long")],
    "index": ["0", "00", "", *lenient("x", "-1")],
    "stale": FLAG,
    "consistent": FLAG,
    "pretty": FLAG,
    "token": ["", "left-over"],
    "near": ["_agent", "first", "printer", "nowhere", ""],
    "merge-central-config": ["", "1"],
    "separator": ["/", ""],
    "relay-factor": ["2"],
    "misspelled": ["", "é", *invalid("100%")],
    "ns": ["", *later("default")],
    "partition": ["", "default", Differs(Known.UNSUPPORTED, "other")],
    "peer": ["", Differs(Known.UNSUPPORTED, "other")],
}
NODES: Options = {"node-meta": ["rack:r1", "rack:none", "rack"]}
INSTANCES: Options = {**NODES, "tag": ["v1", "V1", "none"]}
BAD_FILTERS = invalid("(", "Nothing == 1")
CHECKS: Options = {**NODES, "filter": ["", "Status == passing", "v1 in ServiceTags", *BAD_FILTERS]}
SERVICES = {"filter": ["Port == 81", "Meta.v != `1`", "Tags is not empty", *BAD_FILTERS]}
KEYS: Options = {"recurse": FLAG, "keys": FLAG, "raw": FLAG, "cas": ["1"]}
NAMES = ["web", "WEB", "ipp", "nothing", Invalid("")]
HOSTS = ["first", "printer", "nothing", Invalid("")]

# The path, the values of its last part, and its own parameters.
READS: list[tuple[str, Sequence[Any], Options]] = [
    (
        "health/service/",
        NAMES,
        {**INSTANCES, "passing": ["", *BOOLEAN], "filter": ["Service.Port != 81", *BAD_FILTERS]},
    ),
    ("health/checks/", NAMES, CHECKS),
    ("health/node/", HOSTS, {"filter": CHECKS["filter"]}),
    ("health/state/", ["any", "passing", "critical", "unknown", Invalid("")], CHECKS),
    ("catalog/service/", NAMES, {**INSTANCES, "filter": ["ServicePort == 81", *BAD_FILTERS]}),
    ("catalog/services", [""], NODES),
    ("catalog/nodes", [""], {**NODES, "filter": ["Node == first", *BAD_FILTERS]}),
    ("catalog/node/", HOSTS, SERVICES),
    ("catalog/node-services/", HOSTS, SERVICES),
    ("catalog/datacenters", [""], {"consistent": lenient("")}),
    ("agent/self", [""], {}),
    ("agent/members", [""], {"segment": ["", "_all", *invalid("alpha")]}),
    ("agent/services", [""], SERVICES),
    ("agent/checks", [""], {"filter": CHECKS["filter"]}),
    ("agent/service/", ["a", "b", "nothing"], {"hash": ["", "outdated"]}),
    ("agent/health/service/id/", ["a", "b", "nothing"], {"format": ["text", "json", "xml"]}),
    ("agent/health/service/name/", ["web", "nothing"], {"format": ["text", "json"]}),
    ("status/", ["leader", "peers"], {"consistent": lenient("")}),
    ("kv/", ["app/a", "app/", "app/b/c", "app", "nothing", ""], KEYS),
    ("", ["session/list", "session/node/first", "query", "acl/tokens", "nothing"], {}),
]

META: list[Any] = [
    {"a": "1", "B_-2": ""},
    {},
    {"long": "v" * 512},
    *invalid({"a b": "c"}, {"consul-x": "c"}, {"a": 1}, {"long": "v" * 513}, "text"),
]
SERVICE_FIELDS: dict[str, Sequence[Any]] = {
    "Name": [
        "Shop API",
        "a.b_c",
        "é",
        " padded ",
        Differs(Known.LIMIT, "n" * 300),
        *invalid("", 1),
    ],
    "Tags": [[], ["a", "a", ""], ["t" * 5000], ['${x}\\"\n'], *invalid("a", [1])],
    "Address": [
        *["127.0.0.9", "::1", "localhost", "/run/app.sock", "127.0.0.9:80", "http://h/", ""],
        *unusable("0.0.0.0", "::", "[::]"),
        *invalid(1),
    ],
    "Port": [0, 80, 65535, *unusable(70000, -1), *invalid(True, "http")],
    "Meta": META,
    "Weights": [{"Passing": 5, "Warning": 0}, *invalid({"Passing": 0}, {"Passing": 70000})],
    "Token": ["left-over"],
    "Connect": [{}, {"Native": False}, Differs(Known.UNSUPPORTED, {"Native": True})],
    "Unknown": invalid(1),
}
TAGGED = [{"wan": {"Address": "127.0.0.9", "Port": 1}}, {"grpc": {"Address": "grpc://h:1"}}, {}]
REQUEST_FIELDS: dict[str, Sequence[Any]] = {
    "Kind": ["", None],
    "Proxy": [None],
    "EnableTagOverride": [True, None, *invalid("yes")],
    "enable_tag_override": [True],
    "TaggedAddresses": TAGGED,
    "tagged_addresses": TAGGED,
    "SocketPath": later("/run/app.sock"),
    "Locality": later({"Region": "eu", "Zone": "a"}),
    "Namespace": later("default"),
}
CHECK_FIELDS: dict[str, Sequence[Any]] = {
    "Name": ["Web check ", "é", ""],
    "Notes": ["n" * 5000, "two\nlines"],
    "Status": ["passing", "warning", "critical", "", *unusable("fine")],
    "Timeout": ["1s", "0s", "-1s", *invalid("1")],
    "SuccessBeforePassing": [3, 0, -1, 5000],
    "FailuresBeforeCritical": [3, 0, *invalid("x")],
    "deregister_critical_service_after": [*DURATION, "-1s", "0s"],
    "TLSSkipVerify": [True, False],
}


# The differences that a seed may not produce.
RARE_CASES = [
    Case(
        "PUT",
        "agent/service/register",
        {"ID": "new", "Name": "n" * 300},
        undo=[("PUT", "agent/service/deregister/new", None)],
        reasons={Known.LIMIT},
    ),
    Case(
        "PUT",
        "agent/reload",
        b'service { name = "new", check { ttl = "1h", notes = "a" }, checks = [{ ttl = "1h" }] }',
        "new.hcl",
        ["agent/checks?filter=ServiceID==new"],
        reasons={Known.NUMBERING},
    ),
]


class Generator:
    """All checks that it defines target `port` on loopback."""

    def __init__(self, seed: int, port: int) -> None:
        self._random = Random(seed)
        self._reasons: set[Known] = set()
        self._target = f"127.0.0.1:{port}"

    def read(self) -> Case:
        path, arguments, own = self._random.choice(READS)
        method = self._draw(["GET"] * 20 + ["OPTIONS", Invalid("POST")]) if path else "GET"
        return self._case(method, path + self._draw(arguments), own)

    def write(self) -> Case:
        kinds = [self._service, self._check, self._external, self._agent_write, self._kv]
        return self._random.choices([*kinds, self._transaction, self._file], [8, 3, 3, 3, 2, 1, 2])[
            0
        ]()

    def _service(self) -> Case:
        checks = self._checks(
            {"CheckID": ["own", "same", *unusable("serfHealth")], "alias_node": lenient("")}
        )
        lists = [[self._random.choice(checks) for _ in range(2)], [], *lenient([{}])]
        empty = [{}, None, {"Interval": "0s", "TTL": "0s"}]
        fields = {**SERVICE_FIELDS, **REQUEST_FIELDS, "Check": checks + empty, "Checks": lists}
        base = {"ID": "new", "Name": "new", **self._random.choice([{}, {"Check": checks[0]}])}
        body = self._draw([Object(base, fields)] * 20 + invalid(b"{", b"", b"[]"))
        case = self._case("PUT", "agent/service/register", {"replace-existing-checks": FLAG[:3]})
        case.body = self._respell(body)
        case.read_back = ["agent/service/new", "agent/checks?filter=ServiceID==new"]
        case.undo = [("PUT", "agent/service/deregister/new", None)]
        return case

    def _checks(self, more: Options) -> list[Object]:
        target = self._target
        fields = {**CHECK_FIELDS, **more}
        probing: Options = {
            **fields,
            "Interval": [*DURATION, *invalid("0s", "-1s")],
            "TTL": invalid("1m"),
        }
        urls = [f"http://{target}/{rest}" for rest in ("a b", "?a=b|c", "?free=10%", "é#top")]
        http: Options = {
            **probing,
            "HTTP": [*urls, f"http://user:p@ss@{target}", *unusable("/health")],
            "Method": ["POST", "PURGE", "", *unusable("GET /")],
            "Header": [{"X-Key": ["a", "b"]}, {}, *invalid({"X-Key": 1})],
            "Body": ["{}"],
            "TCP": [target],
        }
        kinds = [
            Object({"TTL": "10m"}, {**fields, "TTL": DURATION, "Interval": ["0s", *invalid("1m")]}),
            Object({"HTTP": f"http://{target}/", "Interval": "1h"}, http),
            Object({"TCP": target, "Interval": "1h"}, {**probing, "TCP": unusable("127.0.0.1")}),
            Object({"GRPC": f"{target}/web", "Interval": "1h"}, probing),
            # Consul takes a minute to remove a check with AliasNode.
            Object({"AliasService": "a"}, fields),
        ]
        self._random.shuffle(kinds)
        return kinds

    def _check(self) -> Case:
        kind = self._checks({"ServiceID": ["a", "", *invalid("nothing")]})[0]
        options = {**kind.options, "Name": ["Web check ", *lenient("")]}
        body = self._draw([Object({"ID": "new", "Name": "new", **kind.base}, options)])
        case = self._case("PUT", "agent/check/register", {})
        case.body = self._respell(body)
        case.read_back = ["agent/checks?filter=CheckID==new"]
        case.undo = [("PUT", "agent/check/deregister/new", None)]
        return case

    def _external(self) -> Case:
        extras: Options = {"Unknown": invalid(1), "CreateIndex": [7]}
        service = Object(
            {"ID": "new", "Service": "new"},
            {
                **extras,
                "Tags": SERVICE_FIELDS["Tags"],
                "Port": SERVICE_FIELDS["Port"],
                "Meta": META,
                "Address": ["localhost", "/run/app.sock", *invalid("0.0.0.0")],
                "Service": ["Shop API", *invalid("")],
                "TaggedAddresses": TAGGED,
            },
        )
        definitions = [
            {"HTTP": f"http://{self._target}/", "Interval": "30s", "Timeout": "5s"},
            {"TCP": self._target, "Interval": 10**10},
            {"HTTP": "", "Header": None, "Interval": "0s"},
            {"HTTP": f"http://{self._target}/"},
            *invalid({"Interval": "soon"}),
        ]
        check = Object(
            {"CheckID": "up"},
            {
                **extras,
                "Status": ["passing", "", *unusable("fine")],
                "Output": ["o" * 5000],
                "ServiceID": ["new", *invalid("nothing")],
                "Node": ["new", *invalid("other")],
                "Definition": definitions,
            },
        )
        node: Options = {
            "Unknown": invalid(1),
            "Address": ["localhost", "https://h/", *invalid("")],
            "Datacenter": ["dc1", "", *invalid("nowhere")],
            "NodeMeta": [{"external-node": "true"}, {"consul-network-segment": "", "a.b/c": "d"}],
            "TaggedAddresses": [{"wan": "127.0.0.9"}, None],
            "Token": ["left-over"],
            "Checks": [[check], []],
        }
        base = {"Node": "new", "Address": "127.0.0.9", "Service": service, "Check": check}
        body = self._draw([Object(base, node)])
        case = self._case("PUT", "catalog/register", {"dc": ["dc1"]})
        case.body = self._respell(body)
        case.read_back = ["catalog/node/new", "health/node/new"]
        case.undo = [("PUT", "catalog/deregister", {"Node": "new"})]
        return case

    def _agent_write(self) -> Case:
        maintenance: Options = {"enable": BOOLEAN, "reason": ["upgrade", ""]}
        update = Object(
            {"Status": "passing"},
            {
                "Status": ["warning", *invalid("", "fine")],
                "Output": ["o" * 5000],
                "Unknown": invalid(1),
            },
        )
        removal = Object(
            {"Node": "nothing"},
            {
                "Node": invalid(""),
                "ServiceID": ["x"],
                "CheckID": ["x"],
                "Address": ["h"],
                "X": invalid(1),
            },
        )
        checks = ["service:a", Invalid("nothing")]
        writes: list[tuple[str, Sequence[Any], Options, Any]] = [
            ("agent/check/pass/", checks, {"note": ["fine", "a b"]}, None),
            ("agent/check/fail/", checks, {}, None),
            ("agent/check/update/", checks, {}, update),
            ("agent/service/maintenance/", ["a", Invalid("nothing")], maintenance, None),
            ("agent/service/deregister/", later("nothing"), {}, None),
            ("agent/force-leave/", ["nothing"], {"prune": [""]}, None),
            ("catalog/deregister", [""], {}, removal),
            ("session/create", [Differs(Known.CONSENSUS, "")], {}, {"TTL": "10s"}),
            ("event/fire/", [Differs(Known.UNSUPPORTED, "deploy")], {}, None),
        ]
        path, arguments, own, content = self._random.choice(writes)
        body = self._draw([content])
        case = self._case(
            self._draw(["PUT"] * 9 + [Invalid("POST")]), path + self._draw(arguments), own
        )
        case.body = body
        return case

    def _kv(self) -> Case:
        method = self._random.choice(["PUT", "PUT", "DELETE"])
        own: dict[str, Sequence[Any]] = {
            "cas": [Differs(Known.CONSENSUS, "0")],
            "consistent": lenient(""),
        }
        if method == "PUT":
            own["flags"] = ["7", str(2**64 - 1), *invalid("-1", "x")]
        key = "new/" + self._draw(["a", "a/", "a%20b", "%C3%A9", "a+b", "a%3Fb"])
        case = self._case(method, f"kv/{key}", own)
        case.body = self._draw([b"", b"\x00\xff", b"v" * 2000])
        case.read_back = ["kv/new/?recurse"]
        case.undo = [("DELETE", "kv/new/?recurse", None)]
        return case

    def _transaction(self) -> Case:
        verbs = ["delete", "delete-tree", Differs(Known.CONSENSUS, "check-not-exists")]
        fields: Options = {
            "Verb": verbs,
            "Value": ["", None, *invalid("!")],
            "Flags": [7, 2**64 - 1],
        }
        operation = Object({"Verb": "set", "Key": "new/a", "Value": "YQ=="}, fields)
        first = {"KV": {"Verb": "set", "Key": "new/b", "Value": "Yg=="}}
        body = [first, {"KV": self._draw([operation])}]
        case = self._case("PUT", "txn", {"consistent": lenient("")})
        case.body = self._respell(body)
        case.read_back = ["kv/new/?recurse"]
        case.undo = [("DELETE", "kv/new/?recurse", None)]
        return case

    def _file(self) -> Case:
        self._reasons = set()
        checks = self._checks({"ID": ["own"]})
        fields = {
            **SERVICE_FIELDS,
            "tagged_addresses": TAGGED,
            "checks": [Differs(Known.NUMBERING, checks[1:3])] * 9,
        }
        base = {"id": "new", "name": "new", "check": checks[0]}
        settings: Options = {
            "enable_local_script_checks": [True],
            "dns_config": [{"only_passing": True}],
        }
        service = Object(base, {key.lower(): values for key, values in fields.items()})
        key = self._draw(["service", "services"])
        document = _snake_case(
            self._draw([Object({key: [service] if key == "services" else service}, settings)])
        )
        document = self._draw([document] * 4 + invalid({"servcie": {"name": "new"}}))
        is_hcl = self._random.random() < 0.7
        text = self._hcl(document) if is_hcl else json.dumps(document)
        text = self._draw([text, text, text.replace("\n", "\r\n"), Invalid(text[: len(text) // 8])])
        return Case(
            "PUT",
            "agent/reload",
            text.encode(),
            "new.hcl" if is_hcl else "new.json",
            ["agent/service/new", "agent/checks?filter=ServiceID==new"],
            reasons=self._take_reasons(),
        )

    def _hcl(self, members: Mapping[str, Any]) -> str:
        def literal(value: Any) -> str:
            if isinstance(value, dict):
                return "{\n" + self._hcl(value) + "}"
            if isinstance(value, list):
                return "[" + "".join(f"{literal(each)}, " for each in value) + "]"
            return json.dumps(value, ensure_ascii=self._random.random() < 0.5)

        lines = []
        for key, value in members.items():
            name = key if key.isidentifier() and self._random.random() < 0.8 else json.dumps(key)
            sign = self._random.choice([" ", " = "]) if isinstance(value, dict) else " = "
            end = self._random.choice(["\n", "\n", ",\n", " # a {\n", " // b\n", " /* c */\n"])
            lines.append(name + sign + literal(value) + end)
        return "".join(lines)

    def _case(self, method: str, path: str, own: Options) -> Case:
        common = {name: values for name, values in PARAMETERS.items() if name not in own}
        names = [name for name in own if self._random.random() < 0.4]
        names += self._random.sample(sorted(common), self._random.choice([0, 0, 1, 2, 3]))
        names += [name for name in names if name == "wait" and self._random.random() < 0.3]
        values = {**common, **own}
        query = "&".join(f"{name}={quote(self._draw(values[name]), safe='%')}" for name in names)
        return Case(method, f"{path}?{query}" if query else path, reasons=self._take_reasons())

    def _take_reasons(self) -> set[Known]:
        reasons, self._reasons = self._reasons, set()
        return reasons

    def _draw(self, values: Sequence[Any]) -> Any:
        weights = [0.2 if isinstance(each, Invalid | Differs) else 1 for each in values]
        return self._expand(self._random.choices(values, weights)[0])

    def _expand(self, value: Any) -> Any:
        match value:
            case Differs(reason, inner):
                self._reasons.add(reason)
                return self._expand(inner)
            case Invalid(inner):
                return inner
            case list():
                return [self._expand(each) for each in value]
            case Object(base, options):
                keys = self._random.sample(sorted(options), self._random.randint(0, 2))
                kept = {key: self._expand(each) for key, each in base.items() if key not in keys}
                return kept | {key: self._draw(options[key]) for key in keys}
        return value

    def _respell(self, body: Any) -> Any:
        """Some clients send all field names in lowercase."""
        return _rename(body, str.lower) if self._random.random() < 0.2 else body


def _snake_case(value: Any) -> Any:
    return _rename(value, lambda key: re.sub(r"(?<=\w)(?=[A-Z][a-z])", "_", key).lower())


def _rename(value: Any, spell: Callable[[str], str]) -> Any:
    if isinstance(value, dict):
        return {spell(key): _rename(each, spell) for key, each in value.items()}
    return [_rename(each, spell) for each in value] if isinstance(value, list) else value
