import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createCertificateAuthority } from '../../test/servers/certificate-authority.ts';
import { responseBody } from '../http-server.ts';
import type { Place } from './contestants.ts';

const rawResponse =
  `HTTP/1.1 200 OK\r\nCache-Control: no-store\r\nContent-Type: application/json\r\n` +
  `Strict-Transport-Security: max-age=31536000; includeSubDomains\r\nDate: Fri, 02 Jan 2026 03:04:05 GMT\r\n` +
  `Content-Length: ${responseBody.length}\r\n\r\n${responseBody}`;

/**
 * Starts `serve.go`, which responds to each request with the same KV read in OpenBao's format. It exits with this
 * process.
 */
export async function serve(): Promise<Record<'http' | 'https', Place>> {
  const folder = mkdtempSync(join(tmpdir(), 'bench-'));
  process.once('exit', () => rmSync(folder, { recursive: true }));
  const [program, ca] = [join(folder, 'serve'), join(folder, 'ca.pem')];
  execFileSync('go', ['build', '-o', program, 'serve.go'], { cwd: new URL('.', import.meta.url) });
  const authority = createCertificateAuthority();
  writeFileSync(ca, authority.caPem);
  const { certificatePem: CERT, keyPem: KEY } = authority.issue();
  const server = spawn(program, {
    env: { CERT, KEY, RESPONSE: rawResponse },
    stdio: ['pipe', 'pipe', 'inherit'],
  });
  const [http, https] = String(await once(server.stdout, 'data'))
    .trim()
    .split(' ');
  server.stdout.destroy();
  server.unref();
  return {
    http: { address: `http://${http}`, env: {} },
    https: { address: `https://${https}`, env: { NODE_EXTRA_CA_CERTS: ca } },
  };
}
