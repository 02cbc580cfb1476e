// Registers as a greeter. GET / lists the greeters that it has discovered.
import { once } from 'node:events';
import { createServer } from 'node:http';
import { Registry, keepRegistered } from './registry.mjs';

const [context, id, port] = process.argv.slice(2);
if (!port) {
  console.error('Usage: node greeter.mjs CONTEXT-DIRECTORY ID PORT');
  process.exit(1);
}
const registry = new Registry(context);
const stopped = Promise.race([once(process, 'SIGTERM'), once(process, 'SIGINT')]);

const server = createServer(async (_request, response) => {
  const [status, answer] = await registry.resolve('greeter').then(
    (greeters) => [200, { id, greeters }],
    (error) => [503, { error: error.message }],
  );
  response.writeHead(status, { 'Content-Type': 'application/json' }).end(`${JSON.stringify(answer)}\n`);
});

// Listen before registering, and leave before closing, so that a discovered address always answers.
await once(server.listen(Number(port), '127.0.0.1'), 'listening');
const endpoint = { transport: 'http', address: `127.0.0.1:${port}` };
const leave = await keepRegistered(registry, { id, role: 'greeter', endpoints: [endpoint] });
await stopped;
await leave();
server.close();
