"""Tests what MeshKit's agent answers while the registry is down, after it is killed, and at its limits."""
import resource
import socket

from agents import FIRST_PORT as API, WORK, call, eventually, omnirelay, passing, put, start_meshkit, stop

HEALTH = '/v1/health/service/cart'


def register(service_id):
    put(API, 'service/register', {'Name': 'cart', 'ID': service_id, 'Port': 80, 'Check': {'TTL': '1h', 'Status': 'passing'}})


agent = start_meshkit('outage', API)
register('kept')
register('removed')
put(API, 'check/fail/service:removed')

index = call(API, 'GET', HEALTH).headers['X-Consul-Index']
resource.setrlimit(resource.RLIMIT_NOFILE, (resource.getrlimit(resource.RLIMIT_NOFILE)[1],) * 2)
queries = [socket.create_connection(('127.0.0.1', API)) for _ in range(1100)]
for query in queries:
    query.sendall(f'GET {HEALTH}?index={index} HTTP/1.1\r\nHost: localhost\r\n\r\n'.encode())
one_more = lambda: call(API, 'GET', f'{HEALTH}?index={index}&wait=1ms').status
eventually('blocking queries are limited', lambda: one_more() == 429)
assert passing(API, 'cart') == ['kept']
for query in queries:
    query.close()
eventually('a closed connection ends its query', lambda: one_more() == 200)
assert call(API, 'PUT', '/v1/agent/service/register', {'Name': 'cart', 'Tags': ['x' * 70_000]}).status == 413

omnirelay('quorum', 'down', '--data', WORK + '/quorum')
eventually('the headers show the outage', lambda: call(API, 'GET', HEALTH).headers['X-Consul-KnownLeader'] == 'false')
stale = call(API, 'GET', HEALTH)
assert int(stale.headers['X-Consul-LastContact']) > 0 and stale.headers['X-Consul-Index'] == index
assert passing(API, 'cart') == ['kept']
assert call(API, 'GET', HEALTH + '?consistent').status == 500
register('added')
put(API, 'service/deregister/removed')

agent.kill()
agent.wait()
agent = start_meshkit('outage', API, connected=False)
assert call(API, 'GET', HEALTH).status == 500, 'an agent that knows nothing must not answer with an empty list'
omnirelay('quorum', 'up', '--data', WORK + '/quorum')
eventually('the writes from the outage have arrived',
           lambda: passing(API, 'cart') == ['added', 'kept'] and len(call(API, 'GET', HEALTH).body) == 2)
stop(agent)
