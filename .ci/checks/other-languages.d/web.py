"""A plain HTTP server that knows nothing of the registry. Usage: web.py NAME PORT FILE; /health fails while FILE exists."""

import os
import signal
import sys
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

name, port, sick = sys.argv[1:]


class Handler(BaseHTTPRequestHandler):
    def do_GET(self):
        self.send_response(503 if self.path == "/health" and os.path.exists(sick) else 200)
        self.send_header("Content-Length", str(len(name)))
        self.end_headers()
        self.wfile.write(name.encode())

    def log_message(self, *_):
        pass


server = ThreadingHTTPServer(("127.0.0.1", int(port)), Handler)
threading.Thread(target=server.serve_forever, daemon=True).start()
for number in (signal.SIGHUP, signal.SIGUSR1, signal.SIGUSR2):
    signal.signal(number, lambda received, _: print("got", signal.Signals(received).name, flush=True))
# It does not wait for requests in flight, so only the drain keeps them from failing. The code shows who chose it.
signal.signal(signal.SIGTERM, lambda *_: os._exit(42))
while True:
    signal.pause()
