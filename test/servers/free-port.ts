import { createServer, type Server } from 'node:net';

// These ports are below the ephemeral ranges of Linux (from 32768) and macOS (from 49152), so that no outgoing
// connection takes the port of a node that is down and will be restarted.
const firstPort = 10_240;
const sliceSize = 500;
const slices = 42;
const taken = new Set<number>();
let ownSlice: Promise<number> | undefined;

/** Returns an unused TCP port on 127.0.0.1 that no other caller in any process has reserved. */
export async function freePort(): Promise<number> {
  ownSlice ??= claimSlice();
  const start = await ownSlice;
  for (let attempt = 0; attempt < 4 * sliceSize; attempt++) {
    const port = start + Math.floor(Math.random() * sliceSize);
    if (taken.has(port)) continue;
    // The port is reserved before the probe, so that a concurrent caller does not pick it too.
    taken.add(port);
    if (await canListen(port)) return port;
    taken.delete(port);
  }
  throw new Error(`no free TCP port from ${start} to ${start + sliceSize - 1} on 127.0.0.1`);
}

export function returnPort(port: number): void {
  taken.delete(port);
}

/**
 * Reserves a slice of ports by listening on its first one until this process ends, and returns that port.
 *
 * A probe alone cannot keep processes apart, because a node binds its cluster port only when it joins or is
 * unsealed. If the port is in use by then, the node runs without it and never receives the cluster's data.
 */
async function claimSlice(): Promise<number> {
  for (let offset = 0; offset < slices; offset++) {
    const start = firstPort + ((process.pid + offset) % slices) * sliceSize;
    const lock = await listenOn(start);
    if (lock === undefined) continue;
    lock.unref();
    return start;
  }
  throw new Error(`all ${slices} slices of TCP ports from ${firstPort} up belong to other processes`);
}

async function canListen(port: number): Promise<boolean> {
  const probe = await listenOn(port);
  if (probe === undefined) return false;
  await new Promise(resolve => probe.close(resolve));
  return true;
}

function listenOn(port: number): Promise<Server | undefined> {
  return new Promise(resolve => {
    const server = createServer(socket => socket.destroy());
    server.once('error', () => resolve(undefined));
    server.listen({ port, host: '127.0.0.1', exclusive: true }, () => resolve(server));
  });
}
