"""A client for the registry's REST API that needs only the standard library."""

import http.client
import json
import logging
import re
import ssl
import threading
import time
import uuid
from concurrent.futures import ThreadPoolExecutor, wait
from pathlib import Path

log = logging.getLogger("registry")

ATTEMPT_SECONDS = 2
CALL_SECONDS = 10
FRESH_SECONDS = 1
RENEW_SECONDS_MAX = 3600
RENEW_RETRY_SECONDS = 5


class RegistryError(Exception):
    def __init__(self, status, code, message):
        super().__init__(f"{code}: {message}")
        self.status = status
        self.code = code
        self.is_outage = status == 429 or status >= 500


class Registry:
    """Sends each call to the node that answered last, and tries the others if that one fails."""

    def __init__(self, context):
        """`context` is the directory that `omnirelay mesh access grant` wrote. Its files may change at any time."""
        self._context = Path(context)
        self._current = 0
        self._known = {}
        self._lookups = {}
        self._lock = threading.Lock()
        self._threads = ThreadPoolExecutor()
        threading.Thread(target=self._keep_token_valid, daemon=True).start()

    def _keep_token_valid(self):
        while True:
            delay = RENEW_SECONDS_MAX
            try:
                me = self.call("GET", "/access/whoami")
                if me.get("renewable"):
                    self.call("POST", "/access/tokens:renew")
                    delay = min(delay, float(me["lifetime"].rstrip("s")) / 3)
            except (RegistryError, OSError) as error:
                log.warning("failed to renew the token; will retry: %s", error)
                delay = RENEW_RETRY_SECONDS
            time.sleep(delay)

    def call(self, method, path, body=None):
        headers = {
            "Authorization": "Bearer " + (self._context / "token").read_text().strip(),
            "Content-Type": "application/json",
            # All attempts have the same key, so a mutation is applied at most once.
            "Idempotency-Key": str(uuid.uuid4()),
        }
        deadline = time.monotonic() + CALL_SECONDS
        while True:
            node = self._current
            pause = 0.2
            try:
                status, answer, retry_after = self._send(node, method, path, body, headers)
                if status < 300:
                    return answer
                error = RegistryError(status, answer.get("code", status), answer.get("detail"))
                if status not in (429, 503, 504):
                    raise error
                if status == 429:
                    pause = min(float(retry_after or 1), CALL_SECONDS)
            except (OSError, http.client.HTTPException, ValueError) as cause:
                error = RegistryError(503, "UNREACHABLE", cause)
            if time.monotonic() > deadline:
                raise error
            self._current = node + 1
            time.sleep(pause)

    def _send(self, node, method, path, body, headers):
        nodes = re.findall(r'host: "([^"]+)", httpsPort: (\d+)', (self._context / "client.yaml").read_text())
        if not nodes:
            raise ValueError("client.yaml lists no nodes")
        host, port = nodes[node % len(nodes)]
        tls = ssl.create_default_context(cafile=self._context / "ca.pem")
        connection = http.client.HTTPSConnection(host, int(port), context=tls, timeout=ATTEMPT_SECONDS)
        try:
            connection.request(method, "/meshkit" + path, body and json.dumps(body), headers)
            response = connection.getresponse()
            return response.status, json.load(response), response.getheader("Retry-After")
        finally:
            connection.close()

    def resolve(self, service, transport="http"):
        """Returns the addresses to call. While the registry is unavailable, these are the last known ones."""
        # Callers share a lookup. Those that have addresses wait only for its first second.
        with self._lock:
            lookup, late_at = self._lookups.get(service, (None, 0))
            if lookup is None or lookup.done():
                lookup = self._threads.submit(self._look_up, service, transport)
                late_at = time.monotonic() + FRESH_SECONDS
                self._lookups[service] = lookup, late_at
        if service not in self._known or wait([lookup], max(0, late_at - time.monotonic())).done:
            lookup.result()
        return self._known[service]

    def _look_up(self, service, transport):
        try:
            endpoints = self.call("GET", f"/services/{service}/endpoints")["endpoints"]
            usable = [one for one in endpoints if not one["leftOut"] and one["priority"] == 0]
            self._known[service] = [one["address"] for one in usable if one["transport"] == transport]
            if len(self._known[service]) < len(usable):
                log.warning("%s does not resolve to %s endpoints; set the transport in its service record", service, transport)
        except RegistryError as error:
            if error.status == 404:
                self._known[service] = []
            elif error.is_outage and service in self._known:
                log.warning("using the last known addresses of %s: %s", service, error)
            else:
                raise


class Registration:
    """Keeps a peer registered until it is closed."""

    def __init__(self, registry, peer, ttl_seconds=15):
        self._registry = registry
        self._peer = peer
        self._ttl = ttl_seconds
        self._closed = threading.Event()
        self._lease = None
        try:
            self._lease = self._register()
        except RegistryError as error:
            if not error.is_outage:
                raise
            log.warning("failed to register; will retry: %s", error)
        self._thread = threading.Thread(target=self._keep_alive, daemon=True)
        self._thread.start()

    def _register(self):
        # This replaces the record of an earlier run, which may have had another address.
        request = {"peer": self._peer, "leaseTtl": f"{self._ttl}s", "replace": True}
        answer = self._registry.call("POST", "/peers", request)
        lease = answer["peer"]["lease"]["id"]
        log.info("registered %s with lease %s", self._peer["id"], lease)
        return lease

    def _keep_alive(self):
        while not self._closed.wait(self._ttl / 3):
            try:
                answer = self._lease and self._registry.call("POST", "/leases:keepAlive", {"ids": [self._lease]})
                if not answer or answer["leases"][0]["state"] == "ended":
                    self._lease = self._register()
            except (RegistryError, OSError) as error:
                log.warning("failed to register or to renew the lease; will retry: %s", error)

    def close(self):
        self._closed.set()
        self._thread.join()
        if not self._lease:
            return
        try:
            self._registry.call("POST", f"/peers/{self._peer['id']}:leave", {"leaseId": self._lease})
        except RegistryError as error:
            log.warning("failed to leave, so the lease will expire instead: %s", error)
