"""Starts and calls the agents of MeshKit and of Consul for the tests of .ci/checks/consul, which passes a directory and a port."""
import atexit
import collections
import http.client
import json
import os
import random
import subprocess
import sys
import time

WORK, FIRST_PORT = sys.argv[1], int(sys.argv[2])
SEED = int(os.environ.get('CONSUL_SEED') or random.randrange(1 << 30))
Response = collections.namedtuple('Response', 'status headers body')


def call(port, method, path, body=None):
    connection = http.client.HTTPConnection('127.0.0.1', port, timeout=90)
    try:
        connection.request(method, path, None if body is None else json.dumps(body))
        response = connection.getresponse()
        text = response.read().decode()
        is_json = 'json' in response.headers.get('Content-Type', '')
        return Response(response.status, response.headers, json.loads(text) if is_json else text)
    finally:
        connection.close()


def put(port, path, body=None):
    response = call(port, 'PUT', '/v1/agent/' + path, body)
    assert response.status == 200, response


def passing(port, service):
    """Returns the sorted ids of the instances that take calls, or None after an error."""
    response = call(port, 'GET', f'/v1/health/service/{service}?passing')
    return sorted(entry['Service']['ID'] for entry in response.body) if response.status == 200 else None


def eventually(what, condition):
    deadline = time.monotonic() + 90
    while True:
        try:
            if condition():
                return print('ok -', what, flush=True)
        except (OSError, http.client.HTTPException):
            pass  # The agent is starting.
        assert time.monotonic() < deadline, 'timed out waiting until ' + what
        time.sleep(0.05)


def start(name, *command):
    with open(f'{WORK}/{name}.log', 'a') as log:
        process = subprocess.Popen(command, stdout=log, stderr=log, env=dict(os.environ, CHECKPOINT_DISABLE='1'))
    atexit.register(process.kill)
    return process


def stop(process):
    process.terminate()
    try:
        process.wait(60)
    except subprocess.TimeoutExpired:
        # Consul 1.7 sometimes keeps running after SIGTERM. Our own agent must not.
        if process.args[0] != 'consul':
            raise
        print('killing a Consul agent that has not stopped', flush=True)
        process.kill()
        process.wait()


def omnirelay(*arguments):
    subprocess.run(['./omnirelay', *arguments], check=True, stdout=subprocess.DEVNULL)


def start_meshkit(node, port, *options, connected=True):
    process = start('meshkit-' + node, './omnirelay', 'mesh', 'agent', '--context', WORK + '/host', '--drain', '0s',
                    '--consul-api', f'127.0.0.1:{port}', '--consul-node', node, '--consul-advertise', '127.0.0.1', *options)
    eventually(f"MeshKit's agent on {node} answers", lambda: bool(call(port, 'GET', '/v1/status/leader').body) == connected)
    return process


def start_consul(node, port, gossip_port, *options, dns=-1):
    """Consul also listens on the port after the one for gossip."""
    ports = f'http = {port}, serf_lan = {gossip_port}, server = {gossip_port + 1}, serf_wan = -1, dns = {dns}, grpc = -1'
    process = start('consul-' + node, 'consul', 'agent', '-node', node, '-bind', '127.0.0.1', '-client', '127.0.0.1',
                    '-hcl', f'disable_update_check = true check_update_interval = "0s" ports {{ {ports} }}', *options)
    eventually(f'Consul on {node} has a leader', lambda: call(port, 'GET', f'/v1/catalog/node/{node}').status == 200
               and call(port, 'GET', f'/v1/health/node/{node}').body)
    return process
