"""The webhook of the drill, and its issuer of tokens. Works in the current directory.

Each notification is a line of received.tsv, and each alert that fires is a file in firing/.
"""
import json
import time
from http.server import BaseHTTPRequestHandler, HTTPServer
from pathlib import Path


class Receiver(BaseHTTPRequestHandler):
    def do_POST(self):
        for alert in json.loads(self.rfile.read(int(self.headers["Content-Length"])))["alerts"]:
            labels = alert["labels"]
            kind = labels.get("type") or labels["alertname"] == "VarveJobFailing" and labels["job"]
            name = ".".join(filter(None, [labels["alertname"].removeprefix("Varve"), labels["severity"], kind]))
            key = name + "@" + (labels.get("instance") or labels["job"])
            text = alert["annotations"]["summary"] + " " + alert["annotations"]["description"]
            with open("received.tsv", "a") as received:
                print(int(time.time()), alert["status"], key, text, sep="\t", file=received)
            if alert["status"] == "firing":
                Path("firing", key).touch()
            else:
                Path("firing", key).unlink(missing_ok=True)
        self.respond(200, b"")

    def do_GET(self):
        keys = Path("issuer-keys.json")
        self.respond(200, keys.read_bytes()) if keys.exists() else self.respond(503, b"")

    def respond(self, status, body):
        self.send_response(status)
        self.send_header("Content-Type", "application/json")
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)


HTTPServer(("127.0.0.1", 9099), Receiver).serve_forever()
