import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, type Server, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createServer as createTlsServer } from 'node:tls';
import { createCertificateAuthority } from '../../test/servers/certificate-authority.ts';
import { answer } from '../http-server.ts';
import type { Place } from './contestants.ts';

const whole = Buffer.from(
  `HTTP/1.1 200 OK\r\nCache-Control: no-store\r\nContent-Type: application/json\r\n` +
    `Strict-Transport-Security: max-age=31536000; includeSubDomains\r\nDate: Fri, 02 Jan 2026 03:04:05 GMT\r\n` +
    `Content-Length: ${answer.length}\r\n\r\n${answer}`,
);

/** Answers each GET with the same KV read, as OpenBao words it, at the cost of little more than the system calls. */
export async function serve(): Promise<Record<'http' | 'https', Place>> {
  const authority = createCertificateAuthority();
  const { certificatePem: cert, keyPem: key } = authority.issue();
  const onSocket = (socket: Socket): void => {
    socket.setNoDelay(true);
    socket.on('error', () => {});
    socket.on('data', bytes => void (bytes.at(-1) === 10 && socket.write(whole)));
  };
  const http = await listen(createServer(onSocket));
  const https = await listen(createTlsServer({ cert, key }, onSocket));
  const folder = mkdtempSync(join(tmpdir(), 'bench-'));
  process.once('exit', () => rmSync(folder, { recursive: true }));
  writeFileSync(join(folder, 'ca.pem'), authority.caPem);
  return {
    http: { address: `http://127.0.0.1:${http}`, env: {} },
    https: { address: `https://127.0.0.1:${https}`, env: { NODE_EXTRA_CA_CERTS: join(folder, 'ca.pem') } },
  };
}

async function listen(server: Server): Promise<number> {
  await new Promise<void>(resolve => void server.listen(0, '127.0.0.1', 4096, resolve).unref());
  return (server.address() as { port: number }).port;
}
