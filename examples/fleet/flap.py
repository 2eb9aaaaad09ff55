"""Changes one machine five times per second, for ten seconds. Usage: flap.py PKI_DIRECTORY HOST"""

import json
import ssl
import sys
import time
from contextlib import closing
from http.client import HTTPSConnection
from pathlib import Path

CHANGES = 50
PAUSE_SECONDS = 0.2
STATEMENT = "REPLACE INTO machines VALUES (?, 'flapping', 'flapping', '10.0.0.99', ?, NULL)"


def main(pki: str, host: str) -> None:
    token = Path(pki, "admin-token").read_text().strip()
    headers = {"Authorization": f"Bearer {token}", "Content-Type": "application/json"}
    tls = ssl.create_default_context(cafile=Path(pki, "ca.pem"))
    with closing(HTTPSConnection("127.0.0.1", 8080, context=tls)) as node:
        for number in range(CHANGES):
            body = json.dumps([[STATEMENT, [host, 9000 + number]]])
            node.request("POST", "/v1/transactions", body, headers)
            response = node.getresponse()
            text = response.read().decode()
            if response.status != 200:
                sys.exit(f"the write failed: {text}")
            time.sleep(PAUSE_SECONDS)


main(*sys.argv[1:])
