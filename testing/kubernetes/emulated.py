"""A Kubernetes cluster whose one node is a QEMU guest, with a kubelet, containerd and kube-proxy.

The control plane and the DNS server run outside the guest, because emulation is slow. The kubelet
and kube-proxy must not, because they change the cgroups and kernel settings of their host.
"""

import json
import os
import shutil
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from pathlib import Path

from harness.processes import Process, output
from kubernetes.apiserver import ApiServer, running_api_server
from kubernetes.containers import ip
from platforms.guest import ROOT, STEP_SECONDS, Guest

CONTROL_PLANE_IP = "192.0.2.1"
NODE_IP = "192.0.2.10"
POD_NETWORK = "203.0.113.0/24"
SERVICE_IP = "198.51.100.53"
IMAGE = "local.test/verdigris:1"
BUSYBOX = "local.test/busybox:1"

_COREFILE = f"""
cluster.local:53 {{
  bind {CONTROL_PLANE_IP}
  kubernetes cluster.local {{
    kubeconfig kubeconfig test
    ttl 30
  }}
  cache 30
}}
consul:53 {{
  bind {CONTROL_PLANE_IP}
  forward . {SERVICE_IP}
}}
"""

_CONTAINERD = f"""
version = 2
[plugins."io.containerd.grpc.v1.cri"]
sandbox_image = "{BUSYBOX}"
cni.bin_dir = "/usr/lib/cni"
"""

_NETWORK = {
    "cniVersion": "0.4.0",
    "name": "pods",
    "type": "ptp",
    "ipam": {"type": "host-local", "subnet": POD_NETWORK, "routes": [{"dst": "0.0.0.0/0"}]},
}

_KUBELET = {
    "apiVersion": "kubelet.config.k8s.io/v1beta1",
    "kind": "KubeletConfiguration",
    "authentication": {"anonymous": {"enabled": True}},
    "authorization": {"mode": "AlwaysAllow"},
    "clusterDNS": [CONTROL_PLANE_IP],
    "clusterDomain": "cluster.local",
    "resolvConf": "",
    "runtimeRequestTimeout": "15m",
    "localStorageCapacityIsolation": False,
}

_START_NODE = f"""
systemctl stop systemd-networkd.socket systemd-networkd
ip link delete dummy0
ip address add {NODE_IP}/24 dev eth0
ip link set eth0 up
ip route add default via {CONTROL_PLANE_IP}
modprobe nf_conntrack
sysctl -w net.ipv4.ip_forward=1
install -D containerd.toml /etc/containerd/config.toml
install -D network.json /etc/cni/net.d/pods.conf
systemctl start containerd
ctr -n k8s.io images import --base-name local.test/busybox busybox.tar
ctr -n k8s.io images import --base-name local.test/verdigris --index-name {IMAGE} image.tar
start() {{ systemd-run --same-dir --unit "$1" "./$@" --kubeconfig kubeconfig; }}
start kubelet --config kubelet.json --node-ip {NODE_IP} --housekeeping-interval 60s
start kube-proxy --cluster-cidr {POD_NETWORK}
until iptables-save | grep default/kubernetes; do systemctl is-active kube-proxy; sleep 5; done
"""


@contextmanager
def emulated_cluster(directory: Path) -> Iterator[tuple[ApiServer, Guest]]:
    """Needs the suite's bridge, and yields when the node is ready."""
    ip("tuntap add guest mode tap")
    ip("link set guest master hosts up")
    for destination in SERVICE_IP, POD_NETWORK:
        ip(f"route add {destination} via {NODE_IP}")
    (directory / "Corefile").write_text(_COREFILE)
    with running_api_server(directory) as api, ExitStack() as stack:
        api.timeout_seconds = 2 * STEP_SECONDS
        common = "--kubeconfig kubeconfig --leader-elect=false --secure-port 0"
        for command in (
            f"kube-controller-manager {common} --flex-volume-plugin-dir flex"
            f" --node-monitor-grace-period 10m --root-ca-file {api.certificate}",
            f"kube-scheduler {common}",
            "coredns",
        ):
            words = command.split()
            stack.enter_context(Process(words, directory / f"{words[0]}.log"))

        guest = Guest(ROOT, directory, tap="guest")
        guest.create_disk(_files_of_node(api, directory))
        stack.callback(guest.cut_power)
        guest.power_on()
        guest.run("start the Kubernetes node", _START_NODE)
        for condition in "create", "condition=Ready":
            api.run("kubectl", "wait", f"--for={condition}", "node/guest", "--timeout=10m")
        yield api, guest


def _files_of_node(api: ApiServer, directory: Path) -> dict[str, Path]:
    kubeconfig = api.run("kubectl", "config", "view", "--flatten")
    files = {name: Path(str(shutil.which(name))) for name in ("kubelet", "kube-proxy")}
    files["image.tar"] = Path(os.environ["VERDIGRIS_IMAGE"])
    files["busybox.tar"] = _busybox_image(directory)
    for name, text in {
        "kubeconfig": kubeconfig.replace("localhost", CONTROL_PLANE_IP),
        "containerd.toml": _CONTAINERD,
        "network.json": json.dumps(_NETWORK),
        "kubelet.json": json.dumps(_KUBELET),
    }.items():
        files[name] = directory / f"guest-{name}"
        files[name].write_text(text)
    return files


def _busybox_image(directory: Path) -> Path:
    """Creates the image of the pods' sandboxes and of the test's application."""
    script = """
        umoci init --layout busybox
        umoci new --image busybox:1
        tar -C "$0" -cf layer.tar busybox
        umoci raw add-layer --image busybox:1 layer.tar
        umoci config --image busybox:1 --config.cmd /busybox --config.cmd sleep --config.cmd 86400
        tar -C busybox -cf busybox.tar oci-layout index.json blobs
    """
    output(["sh", "-ec", script, ROOT / "bin"], cwd=directory)
    return directory / "busybox.tar"
