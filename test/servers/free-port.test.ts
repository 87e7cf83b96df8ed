import { once } from 'node:events';
import { createServer } from 'node:net';
import { expect, it, vi } from 'vitest';
import { freePort, returnPort } from './free-port.ts';

it('gives ports that differ and that can be listened on', async () => {
  const ports = await Promise.all(Array.from({ length: 200 }, freePort));
  for (const port of ports) returnPort(port);
  expect(new Set(ports).size).toBe(200);
  const server = createServer().listen(ports[0], '127.0.0.1');
  await once(server, 'listening');
  server.close();
});

it('gives no port that another process has been given and does not listen on yet', async () => {
  // A second copy of the module stands in for a process whose pid leads to the same slice.
  vi.resetModules();
  const other = await import('./free-port.ts');
  const own = await Promise.all(Array.from({ length: 150 }, freePort));
  const others = await Promise.all(Array.from({ length: 150 }, other.freePort));
  for (const port of own) returnPort(port);
  expect(others.filter(port => own.includes(port))).toEqual([]);
});

it('stays below the ports that operating systems hand out by themselves', async () => {
  expect(await freePort()).toBeLessThan(32_768);
});
