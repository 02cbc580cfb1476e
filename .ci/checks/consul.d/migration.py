"""Moves three hosts from Consul to MeshKit as docs/guides/consul.md describes, takes one back and forth, and counts failed calls.

Each host has an application that registers once, with an HTTP check, follows the service with a blocking query, and calls every
instance that it finds, without retries. Like real clients, it keeps its last list while its agent does not answer.
"""
import collections
import http.client
import http.server
import shutil
import threading
import time

from agents import FIRST_PORT, WORK, call, eventually, passing, put, start_consul, start_meshkit, stop

SERVER_GOSSIP = FIRST_PORT + 1
failures = []


class Application(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        self.send_response(200)
        self.end_headers()

    def log_message(self, *_):
        pass


class Host:
    def __init__(self, number):
        self.name = f'host-{number}'
        self.api, self.old_api, self.gossip, _, self.port = range(FIRST_PORT + 10 * number, FIRST_PORT + 10 * number + 5)
        self.targets, self.calls = None, collections.Counter()
        self.start_consul(self.api)
        server = http.server.ThreadingHTTPServer(('127.0.0.1', self.port), Application)
        self.register()
        for task in (server.serve_forever, self.follow):
            threading.Thread(target=task, daemon=True).start()

    def start_consul(self, port):
        self.consul = start_consul(self.name, port, self.gossip, '-data-dir', f'{WORK}/consul-{self.name}',
                                   '-retry-join', f'127.0.0.1:{SERVER_GOSSIP}')

    def start_meshkit(self, *options):
        self.meshkit = start_meshkit(self.name, self.api, '--keep-registered', *options)

    def register(self):
        put(self.api, 'service/register', {'Name': 'shop', 'ID': self.name, 'Port': self.port,
                                           'Check': {'HTTP': f'http://127.0.0.1:{self.port}/', 'Interval': '1s'}})

    def follow(self):
        index = 0
        while True:
            try:
                response = call(self.api, 'GET', f'/v1/health/service/shop?passing&wait=80s&index={index}')
                if response.status == 200:
                    index = response.headers['X-Consul-Index']
                    self.targets = [(entry['Service']['ID'], entry['Service']['Port']) for entry in response.body]
                    continue
            except (OSError, http.client.HTTPException):
                pass  # The agent is being replaced.
            time.sleep(0.1)

    def keep_calling(self):
        while True:
            targets = self.targets
            if not targets or len(targets) != len(set(targets)):
                failures.append(f'{self.name} has the instances {targets}')
            for name, port in targets:
                try:
                    assert call(port, 'GET', '/').status == 200
                    self.calls[name] += 1
                except (OSError, http.client.HTTPException, AssertionError) as error:
                    failures.append(f'{self.name} failed to call {name}: {error!r}')
            time.sleep(0.05)

    def move(self):
        stop(self.consul)
        self.start_consul(self.old_api)
        self.start_meshkit('--consul-old-agent', f'127.0.0.1:{self.old_api}')
        all_call_each_other(f'{self.name} has both agents')
        eventually('its instance is only in Consul', lambda: f'{self.name}/{self.name}' in only_in_consul(self))
        put(self.api, 'service/deregister/' + self.name)
        self.register()
        all_call_each_other(f'{self.name} has restarted its application')

    def move_back(self):
        stop(self.meshkit)
        stop(self.consul)
        self.start_consul(self.api)
        shutil.rmtree(f'{WORK}/state/consul/{self.name}')
        all_call_each_other(f'{self.name} is back on Consul')


def only_in_consul(host):
    return call(host.api, 'GET', '/v1/meshkit/only-in-consul').body


def all_call_each_other(stage):
    names = [host.name for host in hosts]
    eventually(stage + ', and all hosts list all instances', lambda: all(passing(host.api, 'shop') == names for host in hosts))
    before = [host.calls.copy() for host in hosts]
    eventually('each host calls each host', lambda: all(len(host.calls - old) == 3 for host, old in zip(hosts, before)))
    assert not failures, failures[:5]


server = start_consul('server', FIRST_PORT, SERVER_GOSSIP, '-dev')
hosts = [Host(number) for number in (1, 2, 3)]
eventually('the applications have found each other', lambda: all(len(host.targets or []) == 3 for host in hosts))
for host in hosts:
    threading.Thread(target=host.keep_calling, daemon=True).start()

hosts[0].move()
hosts[1].move()
eventually('only the hosts that have not moved need Consul', lambda: only_in_consul(hosts[0]) == ['host-3/host-3'])
put(hosts[0].api, 'service/maintenance/host-1?enable=true')
eventually("maintenance on a moved host reaches Consul's clients", lambda: len(hosts[2].targets) == 2)
put(hosts[0].api, 'service/maintenance/host-1?enable=false')
hosts[0].move_back()
hosts[0].move()
hosts[2].move()
eventually('only the hosts that have not moved need Consul', lambda: only_in_consul(hosts[0]) == [])

for host in hosts:
    stop(host.meshkit)
    host.start_meshkit()
    all_call_each_other(f'{host.name} has stopped using Consul')
for process in [host.consul for host in hosts] + [server]:
    stop(process)
all_call_each_other('Consul has stopped')

# The late way back: a new Consul gets the registrations although no application registers again.
server = start_consul('server', FIRST_PORT, SERVER_GOSSIP, '-dev')
shutil.rmtree(f'{WORK}/consul-host-1')
hosts[0].start_consul(hosts[0].old_api)
stop(hosts[0].meshkit)
hosts[0].start_meshkit('--consul-old-agent', f'127.0.0.1:{hosts[0].old_api}')
eventually('a new Consul has the saved registration', lambda: passing(FIRST_PORT, 'shop') == ['host-1'])
all_call_each_other('host-1 uses Consul again')
print(f'ok - none of {sum(sum(host.calls.values()) for host in hosts)} calls has failed')
for host in hosts:
    put(host.api, 'service/deregister/' + host.name)
    stop(host.meshkit)
stop(hosts[0].consul)
stop(server)
