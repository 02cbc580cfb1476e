"""Sends the same random requests to MeshKit's agent and to Consul, and compares the answers.

normalize(), STATUSES and keep_name_and_tags() hold every difference that is allowed. docs/guides/consul.md lists the same ones.
"""
import json
import random
import time
from urllib.parse import quote

from agents import FIRST_PORT, SEED, call, put, start_consul, start_meshkit, stop

SEQUENCES, WRITES = 8, 40
OURS, CONSUL = FIRST_PORT, FIRST_PORT + 1
NAMES = ['shop', 'cart', 'Mail.v2']
IDS = ['a', 'a.1', 'a-1', 'web:80/ü x+y']
TAGS = ['v1', 'Primary', 'rule=Host(`a.test`) && <b>', '日本語 😀', 'x' * 300]
OMITTED = {'CreateIndex', 'ModifyIndex', 'ContentHash', 'Proxy', 'Connect', 'ServiceProxy', 'ServiceConnect'}
# For an unknown check, Consul 1.7 returns 500. Later versions return 404, as we do.
STATUSES = {('/v1/agent/check/', 404, 500)}


def normalize(value):
    if isinstance(value, list):
        items = [normalize(item) for item in value if not (isinstance(item, dict) and item.get('ServiceName') == 'consul')]
        return sorted(items, key=json.dumps) if items and isinstance(items[0], dict) else items
    if not isinstance(value, dict):
        return value
    value = {key: item for key, item in value.items() if key not in OMITTED}
    if 'Datacenter' in value:
        del value['ID']
    for key in value.keys() & {'TaggedAddresses', 'ServiceTaggedAddresses'}:
        if given := {name: item for name, item in value.pop(key).items() if not name.endswith(('_ipv4', '_ipv6'))}:
            value[key] = given
    for key in value.keys() & {'Meta', 'NodeMeta'}:
        value[key] = {name: item for name, item in (value[key] or {}).items() if name != 'consul-network-segment'}
    if value.get('CheckID') == 'serfHealth':
        del value['Output']
    return {key: normalize(item) for key, item in sorted(value.items())}


def read(port, path):
    response = call(port, 'GET', path)
    if response.status != 200:
        return response.status
    if path.startswith('/v1/catalog/services'):
        return {name: sorted(tags) for name, tags in response.body.items() if name != 'consul'}
    if not path.startswith('/v1/agent'):
        assert int(response.headers['X-Consul-Index']) > 0 and response.headers['X-Consul-KnownLeader'] == 'true'
    return normalize(response.body)


def registration(rng, service_id):
    check = lambda: dict({'TTL': '1h'}, **rng.choice([{}, {'Status': 'passing'}, {'Status': 'warning', 'Notes': 'n', 'Name': 'c'}]))
    optional = {
        'Tags': rng.sample(TAGS, rng.randint(0, 3)),
        'Address': rng.choice(['10.0.0.1', 'fd00::1', 'shop.example']),
        'Port': rng.choice([80, 8080]),
        'Meta': rng.choice([{'version': '1.10'}, {'note': 'two\nlines', 'empty': ''}]),
        'Weights': {'Passing': rng.randint(1, 9), 'Warning': rng.randint(0, 2)},
        'EnableTagOverride': True,
        'Check': check(),
        'Checks': [check() for _ in range(rng.randint(0, 2))],
    }
    body = {key: item for key, item in optional.items() if rng.random() < 0.6}
    body.update(ID=service_id, Name=rng.choice(NAMES))
    if rng.random() < 0.1:
        body.update(rng.choice([{'Name': ''}, {'Port': '80'}, {'Unknown': 1}, {'Address': '0.0.0.0'},
                                {'Check': {'TTL': '1h', 'Status': 'fine'}}, {'Check': {'TCP': '127.0.0.1:1'}},
                                {'Weights': {'Passing': 0, 'Warning': 1}}, {'Meta': {'a b': 'c'}}]))
    return {key.lower(): item for key, item in body.items()} if rng.random() < 0.3 else body


def write(rng):
    service_id = rng.choice(IDS)
    check_id = quote(rng.choice([f'service:{service_id}', f'service:{service_id}:1', f'extra-{service_id}']))
    status = rng.choice(['pass', 'pass', 'warn', 'fail'])
    return rng.choice(3 * [('service/register' + rng.choice(['', '?replace-existing-checks=true']), registration(rng, service_id))] + [
        ('service/deregister/' + quote(service_id), None),
        (f'service/maintenance/{quote(service_id)}?enable={rng.choice(["true", "false"])}&reason=new+disk', None),
        (f'check/{status}/{check_id}?note={status}%20%C3%A9', None),
        (f'check/{status}/{check_id}?note={status}%20%C3%A9', None),
        ('check/update/' + check_id, {'Status': 'passing', 'Output': 'pass é'}),
    ])


def expression(rng, prefix, *others):
    """Returns a filter on the fields of a service, whose names have the prefix."""
    forms = ['@Port == 80', '@Port != 8080', 'v1 in @Tags', '"Primary" not in @Tags', '@Tags is empty', '@Meta is not empty', 'note in @Meta',
             '@Meta.version == 1.10', '@Meta["empty"] != ""', '@ID matches `^a.\\d`', '@Meta.version not matches "^1"', '@Address contains "0"',
             '@Weights.Passing == 1', '@EnableTagOverride == true', '@Kind == ""', *others]
    shape = rng.choice(['{}', 'not {}', '{} and {}', '{} or {} and not {}', '({} or {}) and {}'])
    return quote(shape.format(*rng.sample(forms, 3)).replace('@', prefix))


def reads(rng):
    name, tag = rng.choice(NAMES), quote(rng.choice(TAGS + ['primary']))
    return ['/v1/' + path for path in [
        'agent/services', 'agent/checks', 'agent/service/' + quote(rng.choice(IDS)), 'catalog/services',
        *['health/service/' + each for each in NAMES], f'health/service/{name}?passing', f'health/service/{name}?tag={tag}&stale',
        f'health/service/{name}?tag=v1&tag={tag}&passing=false', f'health/service/{name}?node-meta=rack:{rng.randint(1, 2)}',
        'catalog/service/' + name, f'catalog/service/{name}?tag={tag}', 'health/checks/' + name,
        'health/state/' + rng.choice(['critical', 'warning']),
        f'health/service/{name}?filter=' + expression(rng, 'Service.', 'Checks.Status != passing', 'Node.Meta.rack == "1"'),
        f'catalog/service/{name}?filter=' + expression(rng, 'Service', 'rack in NodeMeta'), 'agent/services?filter=' + expression(rng, ''),
        'agent/checks?filter=Status!=passing', 'health/service/' + name.upper(), 'catalog/nodes', 'catalog/node/same?filter=Service!=consul',
    ]]


def compare(path, history):
    # Consul updates its catalog in the background.
    deadline = time.monotonic() + 3
    ours = read(OURS, path)
    while (consuls := read(CONSUL, path)) != ours:
        assert time.monotonic() < deadline, f'{path} differs after {history[-3:]}\nours:   {ours}\nConsul: {consuls}'
        time.sleep(0.05)


def keep_name_and_tags(body):
    """In Consul, the checks that a registration leaves in place keep the service's old name and tags."""
    known = call(OURS, 'GET', '/v1/agent/services').body.get(body.get('ID', body.get('id')))
    if known and body.get('Name', body.get('name')):
        name, tags = ('Name', 'Tags') if 'ID' in body else ('name', 'tags')
        body.update({name: known['Service'], tags: known['Tags']})


def run(rng):
    history = []
    for _ in range(WRITES):
        path, body = write(rng)
        path = '/v1/agent/' + path
        if path.endswith('/register'):
            keep_name_and_tags(body)
        history.append((path, body))
        ours, consuls = call(OURS, 'PUT', path, body), call(CONSUL, 'PUT', path, body)
        assert ours.status == consuls.status or (path[:16], ours.status, consuls.status) in STATUSES, \
            f'{history[-1]}\nours:   {ours.status} {ours.body}\nConsul: {consuls.status} {consuls.body}'
        for path in reads(rng):
            compare(path, history)


print('seed', SEED, flush=True)
consul = start_consul('same', CONSUL, FIRST_PORT + 2, '-dev', '-log-level', 'warn', '-node-meta', 'rack:1')
agent = start_meshkit('same', OURS, '--consul-node-meta', 'rack=1')
failed = 0
for sequence in range(SEQUENCES):
    try:
        run(random.Random(SEED + sequence))
    except AssertionError as difference:
        failed += 1
        print(f'not ok - sequence {sequence}: {difference}', flush=True)
    for service_id in IDS:
        for port in (OURS, CONSUL):
            put(port, 'service/deregister/' + quote(service_id))
stop(agent)
stop(consul)
assert not failed, f'{failed} sequences have different answers'
print(f'ok - {SEQUENCES * WRITES} writes, and the reads after each, have the same answers')
