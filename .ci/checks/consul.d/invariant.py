"""Checks at each step of docs/guides/consul.md, and of the way back, that clients get what they would from Consul alone.

Each host has a twin in a second Consul cluster that never moves. Both get the same generated definitions and the same faults. The healthy
instances, with their addresses, tags and weights, must then be the same over HTTP and DNS.
"""
import http.server
import json
import os
import random
import shutil
import subprocess
import threading
import time
from urllib.parse import quote

from agents import FIRST_PORT, SEED, WORK, call, eventually, put, start_consul, start_meshkit, stop

NAMES = ['shop', 'cart']
WEB, CLOSED_PORT, SERVER, TWIN_SERVER = FIRST_PORT, FIRST_PORT + 1, FIRST_PORT + 2, FIRST_PORT + 5
KINDS = ['plain', 'http', 'redirect', 'tcp', 'ttl', 'two checks', 'beside', 'script']
FILTER = quote('Service.Meta.version == "2" or primary in Service.Tags')
rng = random.Random(SEED)
statuses = {}


class Application(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        self.send_response(302 if self.path.endswith('/moved') else statuses[self.path])
        self.send_header('Location', self.path.removesuffix('/moved'))
        self.end_headers()

    def log_message(self, *_):
        pass


def http_check(name, suffix=''):
    statuses['/' + name] = 200
    return {'name': name, 'http': f'http://127.0.0.1:{WEB}/{name}{suffix}', 'interval': '1s'}


class Instance:
    def __init__(self, host, number, kind):
        self.id, self.kind = f'{kind.replace(" ", "-")}-{host}', kind
        self.is_in_file = kind in ('beside', 'script') or rng.random() < 0.5
        self.service = {'name': NAMES[(host + number) % 2], 'id': self.id, 'port': 1000 * host + number,
                        'tags': rng.sample(['primary', 'v1.2', 'Blue'], rng.randint(0, 2)), 'meta': {'version': rng.choice('12')},
                        'address': rng.choice(['', f'127.0.{host}.{number}', '::1']),
                        'weights': {'passing': rng.randint(1, 9), 'warning': rng.randint(1, 3)}}
        ttl = {'name': 'beat', 'ttl': '1h'}
        self.service['checks'] = {
            'http': [http_check(self.id)], 'redirect': [http_check(self.id, '/moved')], 'ttl': [ttl], 'two checks': [http_check(self.id), ttl],
            'tcp': [{'name': 'port', 'tcp': f'127.0.0.1:{rng.choice([WEB, CLOSED_PORT])}', 'interval': '1s'}]}.get(kind, [])
        self.ttl_id = {'ttl': f'service:{self.id}', 'two checks': f'service:{self.id}:2'}.get(kind)
        beside = {'beside': http_check(self.id), 'script': {'name': self.id, 'args': [rng.choice(['true', 'false'])], 'interval': '1s'}}
        self.beside = [dict(beside[kind], service_id=self.id)] if kind in beside else []


class Host:
    def __init__(self, number):
        self.name = f'site-{number}'
        first = FIRST_PORT + 10 * number
        self.api, self.dns, self.old_api, self.old_dns, self.twin_api, self.twin_dns, self.gossip, _, self.twin_gossip = range(first, first + 9)
        self.instances = [Instance(number, index + 1, kind) for index, kind in enumerate(KINDS)]
        self.node_check = http_check('disk-' + self.name)
        self.files = f'{WORK}/files-{self.name}'
        self.consul = self.meshkit = None
        self.reports = {}
        os.mkdir(self.files)
        self.write('node', {'check': self.node_check})
        for each in self.instances:
            if each.is_in_file:
                self.write(each.id, {'service': each.service, 'checks': each.beside})
        self.start_twin()
        self.start_consul(self.api, self.dns)
        for each in self.instances:
            if not each.is_in_file:
                self.put_both('service/register', each.service)

    def write(self, name, content):
        with open(f'{self.files}/{name}.json', 'w') as file:
            json.dump(content, file)

    def join(self, server, api, dns, gossip):
        data = f'{WORK}/consul-{gossip}'
        is_restart = os.path.exists(data)
        agent = start_consul(self.name, api, gossip, '-data-dir', data, '-config-dir', self.files,
                             '-enable-local-script-checks', '-retry-join', f'127.0.0.1:{server + 1}', dns=dns)
        # A restart of Consul can lose the status of a TTL check until the application's next report.
        for check_id, status in self.reports.items() if is_restart else []:
            put(api, f'check/{status}/{check_id}')
        return agent

    def start_twin(self):
        self.twin = self.join(TWIN_SERVER, self.twin_api, self.twin_dns, self.twin_gossip)

    def start_consul(self, api, dns):
        if self.consul:
            stop(self.consul)
        self.consul = self.join(SERVER, api, dns, self.gossip)

    def start_meshkit(self, *options):
        if self.meshkit:
            stop(self.meshkit)
        self.meshkit = start_meshkit(self.name, self.api, '--keep-registered', '--consul-dns', f'127.0.0.1:{self.dns}', *options)

    def put_both(self, path, body=None):
        put(self.api, path, body)
        put(self.twin_api, path, body)

    def attach(self):
        self.start_consul(self.old_api, self.old_dns)
        self.start_meshkit('--consul-old-agent', f'127.0.0.1:{self.old_api}')

    def register(self):
        for each in self.instances:
            if each.is_in_file:
                self.command('services', 'register', f'{self.files}/{each.id}.json')
            else:
                put(self.api, 'service/register', each.service)

    def move_checks(self):
        """Does what the readiness check asks for."""
        put(self.api, 'check/register', self.node_check)
        for each in self.instances:
            if each.kind == 'script':
                each.ttl_id, each.beside = each.id, [{'name': each.id, 'service_id': each.id, 'ttl': '1h'}]
                self.write(each.id, {'service': each.service, 'checks': each.beside})
                self.put_both('check/deregister/' + each.id)
            for check in each.beside:
                self.put_both('check/register', check)

    def command(self, *arguments):
        return subprocess.check_output(['consul', *arguments], env=dict(os.environ, CONSUL_HTTP_ADDR=f'127.0.0.1:{self.api}'))

    def readiness(self, suffix='?since=0s'):
        response = call(self.api, 'GET', '/v1/meshkit/readiness' + suffix)
        return response.body if response.status == 200 else {'Ready': False, 'Instances': {}}

    def kill(self):
        for process in (self.meshkit, self.consul, self.twin):
            process.kill()
            process.wait()

    def change_health(self):
        statuses['/disk-' + self.name] = rng.choice(6 * [200] + [429, 500])
        self.put_both(f'maintenance?enable={rng.random() < 0.1}')
        for each in self.instances:
            statuses['/' + each.id] = rng.choice([200, 200, 429, 503])
            self.put_both(f'service/maintenance/{each.id}?enable={rng.random() < 0.15}')
            if each.ttl_id:
                self.reports[each.ttl_id] = rng.choice(['pass', 'pass', 'warn', 'fail'])
                self.put_both(f'check/{self.reports[each.ttl_id]}/{each.ttl_id}')


def dig(port, *questions):
    output = subprocess.check_output(['dig', '@127.0.0.1', '-p', str(port), '+tcp', '+noall', '+answer', *questions], text=True)
    return {' '.join(line.split()) for line in output.splitlines()}


def answers(api, dns):
    found, questions = set(), []
    for name in NAMES:
        for query in ('passing', 'stale', 'passing&tag=blue', 'passing&filter=' + FILTER):
            response = call(api, 'GET', f'/v1/health/service/{name}?{query}')
            assert response.status == 200, response
            found |= {str([name, query, entry['Node']['Node'], *map(entry['Service'].get, ('ID', 'Address', 'Port', 'Tags', 'Weights'))])
                      for entry in response.body if all(check['Status'] != 'critical' for check in entry['Checks'])}
        questions += [f'{name}.service.consul', 'A', f'{name}.service.consul', 'AAAA', f'{name}.service.dc1.consul', 'SRV',
                      f'v1.2.{name}.service.dc1.consul', 'A', f'_{name}._primary.service.consul', 'SRV']
    return found | dig(dns, *questions)


def twins_have_settled():
    """Without this, both sides could agree because neither has noticed the last faults."""
    expected = {200: 'passing', 429: 'warning'}
    names = [host.name for host in hosts]
    checks = call(TWIN_SERVER, 'GET', '/v1/health/state/any').body
    return all(check['Status'] == expected.get(statuses['/' + check['Name']], 'critical')
               for check in checks if check['Type'] == 'http' and check['Node'] in names) \
        and sorted(check['Node'] for check in checks if check['CheckID'] == 'serfHealth' and check['Status'] == 'passing') == ['server', *names]


def compare(stage):
    eventually('the twins have run their checks', twins_have_settled)
    deadline = time.monotonic() + 60
    for host in hosts:
        while (ours := answers(host.api, host.dns)) != (twins := answers(host.twin_api, host.twin_dns)):
            assert time.monotonic() < deadline, f'{stage}: only {host.name} has {ours - twins}, and only its twin has {twins - ours}'
            time.sleep(0.3)
    print(f'ok - {stage}: each host has the same {len(ours)} answers as its twin', flush=True)


def check(stage):
    """Compares the state that the step has inherited, and then a new one."""
    compare(stage)
    for host in hosts:
        host.change_health()
    compare(stage + ', with other faults')


def check_passing_on(host):
    assert host.name.encode() in host.command('members') and b'serf_lan' in host.command('info')
    value = rng.randbytes(400_000)
    with open(WORK + '/value', 'wb') as file:
        file.write(value)
    host.command('kv', 'put', 'app/ü 1', f'@{WORK}/value')
    assert host.command('kv', 'get', 'app/ü 1') == value + b'\n'
    host.command('kv', 'delete', 'app/ü 1')
    host.command('lock', 'job', 'true')
    assert call(host.api, 'POST', '/v1/query', {'Name': 'servers', 'Service': {'Service': 'consul'}}).status == 200
    assert dig(host.dns, 'servers.query.consul')
    put(host.api, 'service/register', {'Name': 'shop', 'ID': 'refused', 'Check': {'AliasNode': 'server'}})
    eventually('the readiness check names what only Consul took', lambda: f'{host.name}/refused' in host.readiness()['Instances'])
    report = host.readiness('')
    assert not report['Ready'] and not report['Settings'], report
    assert {'GET /v1/agent/members', 'PUT /v1/kv/app', 'DNS servers.query.consul.'} <= {each['Request'] for each in report['PassedOn']}, report
    put(host.api, 'service/deregister/refused')


def listed_nodes():
    return {entry['Node']['Node'] for name in NAMES for entry in call(first.api, 'GET', '/v1/health/service/' + name).body}


print('seed', SEED, flush=True)
http.server.ThreadingHTTPServer.request_queue_size = 128
threading.Thread(target=http.server.ThreadingHTTPServer(('127.0.0.1', WEB), Application).serve_forever, daemon=True).start()
server, twin_server = [start_consul('server', port, port + 1, '-server', '-bootstrap', '-data-dir', f'{WORK}/consul-{port}')
                       for port in (SERVER, TWIN_SERVER)]
first, second, third = hosts = [Host(number) for number in (1, 2, 3)]
check('nothing has moved')

for host in hosts:
    host.attach()
    check(f'{host.name} has both agents')
    host.register()
    check(f'{host.name} has registered again')
    for each in host.instances:
        names = [check['name'] for check in [host.node_check, *each.beside]]
        eventually(f'the readiness check names {names} for {each.id}', lambda: all(
            f'{name} runs only in Consul' in str(first.readiness()['Instances'].get(f'{host.name}/{each.id}')) for name in names))
    host.move_checks()
    check(f'{host.name} has moved its checks')
check_passing_on(first)

first.put_both('service/register', {'Name': 'shop', 'ID': 'retired', 'Port': 9})
for api in (first.old_api, first.twin_api):
    put(api, 'service/deregister/retired')
first.start_meshkit('--consul-old-agent', f'127.0.0.1:{first.old_api}')
assert 'retired' not in call(first.old_api, 'GET', '/v1/agent/services').body
compare('an instance was removed from Consul alone, and the agent has restarted')
call(first.api, 'PUT', '/v1/agent/service/deregister/retired')

hosts.pop().kill()
check('a host with both agents is dead')
third.start_twin()
third.attach()
hosts.append(third)
check('that host is back')

for host in hosts:
    eventually(f'{host.name} is ready to leave Consul', lambda: host.readiness()['Ready'])
    host.start_meshkit()
    check(f'{host.name} has stopped using Consul')
    removed = host.instances.pop(0)
    host.put_both('service/deregister/' + removed.id)
    host.write(removed.id, {})
    compare(f'{host.name} has deregistered an instance that its Consul still has')
    stop(host.consul)
stop(server)
check('Consul has stopped')

third.put_both(f'service/maintenance/{third.instances[0].id}?enable=true')
hosts.pop().kill()
check('a moved host is dead')
eventually('all its instances are gone', lambda: listed_nodes() == {first.name, second.name})

shutil.rmtree(f'{WORK}/consul-{SERVER}')
server = start_consul('server', SERVER, SERVER + 1, '-dev')
for host in hosts:
    assert f'{host.name}/{host.instances[0].id}' in first.readiness('/back')['Instances']
    shutil.rmtree(f'{WORK}/consul-{host.gossip}')
    host.attach()
    check(f'{host.name} uses Consul again')
for host in hosts:
    eventually(f'{host.name} is ready to return', lambda: host.readiness('/back')['Ready'])
    stop(host.meshkit)
    host.start_consul(host.api, host.dns)
    check(f'{host.name} is back on Consul')

# The other tests of .ci/checks/consul use the same registry.
for host in hosts:
    stop(host.consul)
    stop(start_meshkit(host.name, host.api))
