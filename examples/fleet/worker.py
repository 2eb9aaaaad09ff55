"""Runs the machines of one host, and publishes them. Usage: worker.py HOST ADDRESS VERDIGRIS...

Each machine is a web server that returns its ID. VERDIGRIS is the command, with its options.
"""

import json
import subprocess
import sys
import time
from http.server import BaseHTTPRequestHandler
from pathlib import Path
from socketserver import ThreadingTCPServer
from threading import Thread

PUBLISH_SQL = Path(__file__).with_name("publish.sql")
REPEAT_SECONDS = 60
RETRY_SECONDS = 1


class Server(ThreadingTCPServer):
    request_queue_size = 128


def start_machine(machine_id: str, app: str, address: str) -> dict[str, object]:
    class Handler(BaseHTTPRequestHandler):
        def do_GET(self) -> None:
            self.send_response(200)
            self.end_headers()
            self.wfile.write(machine_id.encode())

        def log_message(self, *_: object) -> None:
            pass

    server = Server((address, 0), Handler)
    Thread(target=server.serve_forever, daemon=True).start()
    return {"id": machine_id, "app": app, "address": address, "port": server.server_address[1]}


def main(host: str, address: str, *verdigris: str) -> None:
    machines = [start_machine(f"{host}{number}", "shop", address) for number in (1, 2)]
    parameters = ["--named", f"host={host}", "--named", f"machines={json.dumps(machines)}"]
    while True:
        result = subprocess.run([*verdigris, "exec", "--file", PUBLISH_SQL, *parameters])
        time.sleep(REPEAT_SECONDS if result.returncode == 0 else RETRY_SECONDS)


main(*sys.argv[1:])
