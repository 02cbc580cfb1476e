"""Sends about 50 requests a second to a port. Prints the time of each, and the server that answered or FAILED."""

import http.client
import sys
import time

while True:
    connection = http.client.HTTPConnection("127.0.0.1", int(sys.argv[1]), timeout=10)
    try:
        connection.request("GET", "/")
        response = connection.getresponse()
        result = response.read().decode() if response.status == 200 else f"FAILED {response.status}"
    except (OSError, http.client.HTTPException) as error:
        result = f"FAILED {error!r}"
    connection.close()
    print(round(time.time() * 1000), result, flush=True)
    time.sleep(0.02)
