// @module-tag heavy

import { execFile } from 'node:child_process';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { build } from 'esbuild';
import { expect, onTestFinished, test } from 'vitest';
import { createCertificateAuthority } from '../../servers/certificate-authority.ts';
import { loopback } from './loopback.ts';

const authority = createCertificateAuthority();
const { certificatePem: cert, keyPem: key } = authority.issue();

/** Runs a program that has `transport`, `request` and `late` in a process of its own; returns its output. */
async function run(program: string, origin: string): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), 'ends-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  const outfile = join(folder, 'program.mjs');
  const options = JSON.stringify({ tls: { ca: authority.caPem } });
  const request = JSON.stringify({ method: 'GET', origin, path: '/v1/x', headers: {}, streams: false });
  await build({
    stdin: {
      contents: `import { nodeTransport } from './transport/node-transport.ts';
        const [transport, request] = [nodeTransport(${options}), ${request}];
        ${program}`,
      resolveDir: fileURLToPath(new URL('../../../src/node', import.meta.url)),
    },
    outfile,
    bundle: true,
    platform: 'node',
    format: 'esm',
    logLevel: 'silent',
  });
  return (await promisify(execFile)(process.execPath, [outfile], { timeout: 60_000 })).stdout.trim();
}

test.each(['http', 'https'])(
  'over %s, idle connections do not keep the process alive, but a pending response does',
  async scheme => {
    const { origin, server } = await loopback(
      (_request, response) => void setTimeout(() => response.end('late'), 300),
      scheme === 'https' ? { tls: { cert, key } } : {},
    );
    server.keepAliveTimeout = 0; // never closes a connection by itself
    const program = `
      const bodies = await Promise.all([1, 2, 3].map(async () => (await transport(request)).text()));
      console.log(bodies.join());
      process.on('exit', () => console.log(performance.now() - ended < 5000 ? 'at once' : 'later'));
      const ended = performance.now();`;
    expect(await run(program, origin)).toBe('late,late,late\nat once');
  },
);
