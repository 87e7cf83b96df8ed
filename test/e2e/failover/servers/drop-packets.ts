import { once } from 'node:events';
import { Worker } from 'node:worker_threads';

/** The thread blocks before its event loop can accept anything. It fills each queue itself, ahead of any caller. */
const program = `
  const net = require('node:net');
  const { parentPort, workerData: ports } = require('node:worker_threads');
  let left = ports.length;
  for (const port of ports) {
    net.createServer().listen(port, '127.0.0.1', 1, () => {
      for (let count = 0; count < 3; count++) net.connect(port, '127.0.0.1');
      if (--left > 0) return;
      process.nextTick(() => {
        parentPort.postMessage('ready');
        Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0);
      });
    });
  }`;

/**
 * Makes connection attempts to these free ports on loopback hang. Linux drops them while the accept queue of a listener
 * is full, which needs no firewall rule. Returns a function that frees the ports.
 */
export async function dropPackets(ports: readonly number[]): Promise<() => Promise<unknown>> {
  const worker = new Worker(program, { eval: true, workerData: ports, execArgv: [] });
  await once(worker, 'message');
  return () => worker.terminate();
}
