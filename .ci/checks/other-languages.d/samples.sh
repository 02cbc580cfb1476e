# shellcheck shell=bash disable=SC2154
# Checks that the samples outlive their token's first expiry and a CA rotation, and that they return no outdated addresses while
# the registry answers. Sourced by other-languages before any other context exists, so that no other needs the new CA.

lifetime_seconds=30
# Each sample has its own token, so that neither can renew it for the other.
grant() { "$launcher" mesh access grant "$1" --as service --role greeter,db --for "${lifetime_seconds}s" --renewable --context-out "$work/$1"; }
grant python >/dev/null
python3 samples/python/greeter.py "$work/python" python-1 $((base + 34)) >"$work/short-python.log" 2>&1 &
python=$!
grant node >/dev/null
first_expiry=$((SECONDS + lifetime_seconds))
node samples/node/greeter.mjs "$work/node" node-1 $((base + 35)) >"$work/short-node.log" 2>&1 &
node=$!
both_see() { sees $((base + 34)) "$1" && sees $((base + 35)) "$1"; }
await 'the samples discover each other' both_see 2

# The first command stops with an error, to ask for the second.
"$launcher" quorum ca rotate member --data "$quorum" >"$work/rotate.log" 2>&1 || grep -q -e --clients-ready "$work/rotate.log"
for sample in python node; do
    "$launcher" quorum ca fetch --context "$work/$sample" >>"$work/rotate.log" 2>&1
done
"$launcher" quorum ca rotate member --data "$quorum" --clients-ready >>"$work/rotate.log" 2>&1
is_past() { [ "$SECONDS" -gt "$1" ]; }
await 'the token would have expired' is_past "$first_expiry"
# A sample that only repeats its last answer cannot know a new peer.
"$launcher" mesh peers create late --role greeter --endpoint "http=127.0.0.1:$((base + 33))" >/dev/null
await 'the samples discover a peer after the rotation' both_see 3

db='{"peer": {"id": "db", "role": "db", "endpoints": [{"transport": "http", "address": "127.0.0.1:1"}]}, "leaseTtl": "60s"}'
PYTHONPATH=samples/python python3 - <<PYTHON || fail 'the Python sample returns a deregistered address'
from registry import Registry
registry = Registry("$work/python")
registry.call("POST", "/peers", $db)
assert registry.resolve("db") == ["127.0.0.1:1"]
registry.call("DELETE", "/peers/db")
assert registry.resolve("db") == []
PYTHON
node --input-type=module <<NODE || fail 'the Node sample returns a deregistered address'
import { deepEqual } from 'node:assert/strict';
import { Registry } from './samples/node/registry.mjs';
const registry = new Registry('$work/node');
await registry.call('POST', '/peers', $db);
deepEqual(await registry.resolve('db'), ['127.0.0.1:1']);
await registry.call('DELETE', '/peers/db');
deepEqual(await registry.resolve('db'), []);
NODE

echo invalid | tee "$work/python/token" >"$work/node/token"
for port in $((base + 34)) $((base + 35)); do
    [[ $(curl -s "http://127.0.0.1:$port") == *UNAUTHENTICATED* ]] || fail "the sample on port $port hides that its token is refused"
done
kill -TERM "$python" "$node"
exits_with 0 "$python" 'the Python sample'
exits_with 0 "$node" 'the Node sample'
for peer in python-1 node-1 late; do
    curl -sSf -o /dev/null --cacert "$quorum/tls/ca.pem" -H "Authorization: Bearer $(cat "$quorum/admin.token")" \
        -X DELETE "https://127.0.0.1:$base/meshkit/peers/$peer"
done
echo 'the samples outlived a CA rotation and the first expiry of their tokens'
