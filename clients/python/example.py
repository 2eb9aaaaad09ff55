"""Writes a row, reads it back, and watches it change. Start a node with this table first:

    CREATE TABLE apps (name TEXT NOT NULL PRIMARY KEY, host TEXT, port INTEGER);

Usage: python example.py [ADDRESS...]
"""

import os
import sys

from verdigris import Change, Client, Reset

nodes = sys.argv[1:] or "http://127.0.0.1:8080"

with Client(nodes, token=os.environ.get("VERDIGRIS_API_TOKEN")) as client:
    client.transact(
        [
            ("DELETE FROM apps WHERE name = ?", ["web"]),
            ("INSERT INTO apps VALUES (?, ?, ?)", ["web", "host-1", 80]),
        ]
    )

    for app in client.query("SELECT name, host, port FROM apps"):
        print(f"{app['name']} runs on {app['host']}:{app['port']}")

    with client.live("SELECT name, port FROM apps") as apps:
        for event in apps:
            match event:
                case Reset():
                    client.execute("UPDATE apps SET port = 8000 WHERE name = ?", ["web"])
                case Change(kind="update", row=row):
                    print(f"{row['name']} moved to port {row['port']}")
                    break
