import { createServer } from 'node:net';

// Below the ranges from which Linux (32768 up) and macOS (49152 up) hand out ports by themselves, so that no
// outgoing connection takes the port of a node that is down and will be restarted. Each process draws from its
// own slice: test files that run at once do not meet, and the bind test catches what is left.
const firstPort = 10_240;
const sliceSize = 500;
const slices = 42;
const taken = new Set<number>();

/** Finds a TCP port on 127.0.0.1 that nobody listens on, and gives each at most once in this process. */
export async function freePort(): Promise<number> {
  const start = firstPort + (process.pid % slices) * sliceSize;
  for (let attempt = 0; attempt < 4 * sliceSize; attempt++) {
    const port = start + Math.floor(Math.random() * sliceSize);
    if (taken.has(port)) continue;
    // Before the probe, so that a caller at the same time does not draw it too.
    taken.add(port);
    if (await canListen(port)) return port;
    taken.delete(port);
  }
  throw new Error(`no free TCP port from ${start} to ${start + sliceSize - 1} on 127.0.0.1`);
}

export function returnPort(port: number): void {
  taken.delete(port);
}

function canListen(port: number): Promise<boolean> {
  return new Promise(resolve => {
    const probe = createServer();
    probe.once('error', () => resolve(false));
    probe.listen({ port, host: '127.0.0.1', exclusive: true }, () => probe.close(() => resolve(true)));
  });
}
