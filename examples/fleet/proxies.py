"""How the example runs nginx and HAProxy. Each command runs in the directory of its host."""

from dataclasses import dataclass


@dataclass(frozen=True)
class Proxy:
    main_file: str
    source: str
    target: str
    start: str
    check: str
    reload: str


PROXIES = {
    "nginx": Proxy(
        main_file="nginx.conf",
        source="routes.rhai",
        target="routes.conf",
        start="nginx -p . -c nginx.conf -e stderr",
        check="nginx -p . -c nginx.conf -e stderr -t -q",
        reload="nginx -p . -c nginx.conf -e stderr -s reload",
    ),
    "haproxy": Proxy(
        main_file="haproxy.cfg",
        source="routes-haproxy.rhai",
        target="routes.cfg",
        start="haproxy -W -p haproxy.pid -f haproxy.cfg -f routes.cfg",
        check="haproxy -c -f haproxy.cfg -f {candidate} >/dev/null",
        reload="kill -USR2 $(cat haproxy.pid)",
    ),
}
