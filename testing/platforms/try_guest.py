"""Installs and uses the Debian package and the image in a guest. See README.md."""

import re
import subprocess
import sys
from pathlib import Path
from tempfile import TemporaryDirectory

from harness import launchers
from platforms.guest import ROOT, Guest

HERE = Path(__file__).parent
PROJECT = HERE.parents[1]
PREVIOUS_RELEASE = launchers.COMMITS[launchers.PREVIOUS_VERSION]

HELPERS = r"""
await() { until "$@"; do sleep 2; done; }
answer() { dig +short +tries=1 +time=250 @127.0.0.1 -p 8600 web.service.consul; }
has_instance() { [ "$(answer)" = 192.0.2.10 ]; }
resolves() { resolvectl query web.service.consul >/dev/null 2>&1; }
pid() { systemctl show --property MainPID --value verdigris; }
actor() { journalctl -b -u verdigris | grep -o 'ready actor=[0-9a-f]*' | tail -n 1; }
api() {
    curl --silent --show-error --fail --cacert /etc/verdigris/cluster-ca.pem \
        -H "authorization: Bearer $(cat /var/lib/verdigris/pki/admin-token)" \
        -H 'content-type: application/json' "https://127.0.0.1:8080$1" --data "$2"
}
# Under emulation, a node's first TLS request can fail, probably on the 10 s handshake timeout.
warm_up_tls() { verdigris query 'SELECT 1' || verdigris query 'SELECT 1'; }
uses_cache() { grep -q " $2/cache/[0-9]*\.aot$" "/proc/$1/maps"; }
"""

INSTALL_PREVIOUS = r"""
# Emulation makes a start longer than a node keeps its sockets.
echo VERDIGRIS_JAVA_OPTS=-Dverdigris.socket-hold-seconds=900 >/etc/default/verdigris
apt-get install --yes ./previous.deb
echo 'CREATE TABLE apps (name TEXT NOT NULL PRIMARY KEY);' >/etc/verdigris/schema/apps.sql
verdigris init
warm_up_tls
verdigris exec "INSERT INTO apps VALUES ('web')"
verdigris service register --name web --port 80
await has_instance
"""

UPGRADE = r"""
before=$(actor)
apt-get install --yes --reinstall ./new.deb
[ "$(actor)" = "$before" ]
uses_cache "$(pid)" /usr/lib/verdigris
[ "$(find /usr/lib/verdigris /var/lib/verdigris /root -name '*.aot' | wc -l)" = 1 ]
warm_up_tls
[ "$(verdigris query 'SELECT * FROM apps')" = web ]
await has_instance
"""

RESOLVE = r"""
cp verdigris-dns.service /etc/systemd/system
systemctl enable --now verdigris-dns
await resolves
getent hosts web.service.consul | grep 192.0.2.10
"""

# Emulation makes a start longer than a resolver waits, so `dig` waits longer.
KEEP_SOCKETS = r"""
before=$(pid)
starts() { journalctl -b -u verdigris | grep -c 'ready actor='; }
expected_starts=$(($(starts) + 1))
rm -f finished refused
until [ -e finished ]; do
    for port in 8600 8500 8080; do (: <>/dev/tcp/127.0.0.1/$port) || echo $port >>refused; done
    sleep 3
done &
(%s) &
while [ "$(pid)" = "$before" ]; do sleep 1; done
has_instance
wait $!
await systemctl --quiet is-active verdigris
touch finished
wait
[ ! -e refused ]
[ "$(starts)" = $expected_starts ]
"""

REBOOTED = r"""
await systemctl --quiet is-active verdigris
await resolves
actor
"""

SYNCHRONIZE = r"""
printf '[db]\nsynchronous = "full"\n' >/etc/verdigris/config.d/full.toml
systemctl restart verdigris
sync
"""

WRITE = r"""
for ((n = 1; ; n++)); do
    api /v1/transactions "[\"INSERT INTO apps VALUES ('row-$n')\"]" >/dev/null
    curl --silent --show-error --fail -X PUT 127.0.0.1:8500/v1/agent/service/register \
        -H "x-consul-token: $(cat /var/lib/verdigris/pki/admin-token)" --data "{\"Name\": \"s-$n\"}"
    echo "acknowledged $n"
done
"""

WRITES = 10

RECOVERED = rf"""
await systemctl --quiet is-active verdigris
api /v1/queries '"SELECT name FROM apps"' >rows
await resolves
for n in $(seq {WRITES}); do
    grep -q "\"row-$n\"" rows
    [ "$(dig +short +time=60 @127.0.0.1 -p 8600 s-$n.service.consul)" = 192.0.2.10 ]
done
verdigris db check
"""

PURGE = r"""
apt-get remove --yes verdigris
[ -e /var/lib/verdigris/state.db ]
[ -z "$(ss -Hlnt 'sport = :8600')" ]
rm /etc/verdigris/schema/apps.sql /etc/verdigris/config.d/full.toml
apt-get purge --yes verdigris
[ -z "$(ls -d /etc/verdigris /etc/corrosion /var/lib/verdigris /usr/lib/verdigris 2>/dev/null)" ]
"""

INSTALL = r"""
apt-get install --yes ./new.deb
uses_cache "$(pid)" /usr/lib/verdigris
curl --silent --fail 127.0.0.1:8080/v1/health/live
apt-get purge --yes verdigris
"""

RUN_IMAGE = r"""
systemctl start docker
skopeo copy oci-archive:image.tar docker-daemon:verdigris:latest
docker run -d --name verdigris --read-only -p 127.0.0.1:8080:8080 \
    -v verdigris:/var/lib/verdigris verdigris
await curl --silent --fail 127.0.0.1:8080/v1/health/ready
uses_cache "$(pgrep -x java)" /opt/verdigris
[ "$(docker exec verdigris verdigris query 'SELECT 1')" = 1 ]
docker stop -t 60 verdigris
[ "$(docker wait verdigris)" = 0 ]
"""

# The example's health check allows 10 s, which is too short for a command under emulation.
RUN_COMPOSE = r"""
cat >compose.override.yaml <<END
x-slow: &slow
  healthcheck: { interval: 60s, timeout: 300s, start_period: 900s }
services: { node-1: *slow, node-2: *slow, node-3: *slow }
END
docker compose up -d --wait node-1
JOIN_TOKEN=$(docker compose exec -T node-1 verdigris join-token create --uses 2) \
    docker compose up -d
has_peers() {
    [ "$(docker compose exec -T node-1 verdigris cluster members | grep -c '"addr"')" = 2 ]
}
until has_peers; do sleep 60; done
"""


def previous_package() -> Path:
    build = (PROJECT / "testing/upgrade/build-release", PREVIOUS_RELEASE)
    launcher = Path(subprocess.check_output(build, text=True).strip())
    checkout = launcher.parents[5]
    packages = checkout / "target/packages"
    if not any(packages.glob("*.deb")):
        subprocess.run([checkout / "build/package", launcher.parents[1]], check=True)
    return next(packages.glob("*.deb"))


def resolver_unit(directory: Path) -> Path:
    manual = (PROJECT / "docs/guides/dns.md").read_text()
    [text] = re.findall(r"```ini\n(\[Unit]\nDescription=Send \.consul.*?)```", manual, re.DOTALL)
    unit = directory / "verdigris-dns.service"
    unit.write_text(text)
    return unit


def try_package(guest: Guest) -> None:
    def run(title: str, script: str) -> str:
        return guest.run(title, HELPERS + script)

    run("install the previous release, and create a cluster", INSTALL_PREVIOUS)
    run("upgrade", UPGRADE)
    run("resolve through systemd-resolved", RESOLVE)
    run("keep the sockets in a crash", KEEP_SOCKETS % 'kill -KILL "$before"')
    run("keep the sockets in a restart", KEEP_SOCKETS % SYNCHRONIZE)
    run("keep the sockets in an upgrade", KEEP_SOCKETS % "dpkg --install new.deb")

    actor = run("read the actor ID", "actor")
    guest.reboot()
    if run("reboot", REBOOTED) != actor:
        raise SystemExit("try-release: reboot: FAILED, the node has another actor ID")

    guest.start(HELPERS + WRITE)
    output = guest.read_until(f"acknowledged {WRITES}", "@@END")
    if output[-1].startswith("@@END"):
        raise SystemExit("\n".join([*output, "try-release: write: FAILED"]))
    guest.cut_power()
    guest.power_on()
    run("power failure", RECOVERED)

    run("remove and purge", PURGE)
    run("install", INSTALL)


def main(release: Path) -> None:
    [image] = release.glob("*.oci.tar")
    with TemporaryDirectory() as name:
        guest = Guest(ROOT, Path(name))
        guest.create_disk(
            {
                "previous.deb": previous_package(),
                "new.deb": next(release.glob("*_amd64.deb")),
                "image.tar": image,
                "compose.yaml": PROJECT / "examples/compose/compose.yaml",
                "verdigris-dns.service": resolver_unit(Path(name)),
            }
        )
        try:
            guest.power_on()
            try_package(guest)
            guest.run("run the image", HELPERS + RUN_IMAGE)
            guest.run("run the Compose example", RUN_COMPOSE)
        finally:
            guest.cut_power()


if __name__ == "__main__":
    main(Path(sys.argv[1]))
