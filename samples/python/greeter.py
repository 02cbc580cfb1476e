"""Registers as a greeter. GET / lists the greeters that it has discovered.

Usage: python3 greeter.py CONTEXT-DIRECTORY ID PORT
"""

import json
import logging
import signal
import sys
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

from registry import Registration, Registry, RegistryError

if len(sys.argv) != 4:
    sys.exit(__doc__)
context, peer_id, port = sys.argv[1:]
logging.basicConfig(level=logging.INFO)
registry = Registry(context)


class Handler(BaseHTTPRequestHandler):
    def do_GET(self):
        try:
            status, answer = 200, {"id": peer_id, "greeters": registry.resolve("greeter")}
        except RegistryError as error:
            status, answer = 503, {"error": str(error)}
        self.send_response(status)
        self.send_header("Content-Type", "application/json")
        self.end_headers()
        self.wfile.write(json.dumps(answer).encode() + b"\n")


stop = threading.Event()
for number in (signal.SIGTERM, signal.SIGINT):
    signal.signal(number, lambda *_: stop.set())

# Listen before registering, and leave before closing, so that a discovered address always answers.
server = ThreadingHTTPServer(("127.0.0.1", int(port)), Handler)
threading.Thread(target=server.serve_forever, daemon=True).start()
endpoint = {"transport": "http", "address": f"127.0.0.1:{port}"}
registration = Registration(registry, {"id": peer_id, "role": "greeter", "endpoints": [endpoint]})
stop.wait()
registration.close()
server.shutdown()
