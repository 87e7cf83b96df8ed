import { once } from 'node:events';
import { createServer } from 'node:net';
import { expect, it, vi } from 'vitest';
import { freePort, returnPort } from './free-port.ts';

it('freePort returns distinct ports that can be bound', async () => {
  const ports = await Promise.all(Array.from({ length: 200 }, freePort));
  for (const port of ports) returnPort(port);
  expect(new Set(ports).size).toBe(200);
  const server = createServer().listen(ports[0], '127.0.0.1');
  await once(server, 'listening');
  server.close();
});

it('freePort returns no port that another process has reserved but not yet bound', async () => {
  // A second copy of the module stands in for a process whose pid leads to the same slice.
  vi.resetModules();
  const other = await import('./free-port.ts');
  const own = await Promise.all(Array.from({ length: 150 }, freePort));
  const others = await Promise.all(Array.from({ length: 150 }, other.freePort));
  for (const port of own) returnPort(port);
  expect(others.filter(port => own.includes(port))).toEqual([]);
});

it('freePort stays below the ephemeral port range', async () => {
  expect(await freePort()).toBeLessThan(32_768);
});
