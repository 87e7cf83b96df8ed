// @module-tag heavy

import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { nodeTransport } from '../../../src/node/transport/node-transport.ts';
import { createCertificateAuthority } from '../../servers/certificate-authority.ts';
import { loopback, patiently } from './loopback.ts';

const { caPem, issue } = createCertificateAuthority();
const { certificatePem: cert, keyPem: key } = issue();
const tls = { cert, key };

beforeEach(() => void vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval', 'performance'] }));
afterEach(() => void vi.useRealTimers());

describe('nodeTransport', () => {
  test.each(['http', 'https'])(
    'an idle %s connection is kept for 20 seconds and closed within 40',
    async scheme => {
      const { origin, server, sockets } = await loopback(
        (_request, response) => response.end('ok'),
        scheme === 'https' ? { tls } : {},
      );
      server.keepAliveTimeout = 0; // the server never closes idle connections
      const transport = nodeTransport({ tls: { ca: caPem } });
      const request = async (): Promise<void> => {
        await (await transport({ method: 'GET', origin, path: '/v1/x', headers: {}, streams: false })).text();
        await new Promise(resolve => setTimeout(resolve, 5)); // the connection goes back to the pool
      };
      await request();
      for (let uses = 0; uses < 3; uses++) {
        vi.advanceTimersByTime(19_000);
        await request();
      }
      expect(sockets).toHaveLength(1);
      vi.advanceTimersByTime(40_000);
      await vi.waitFor(() => expect(sockets[0]?.destroyed).toBe(true), patiently);
      await request();
      expect(sockets).toHaveLength(2);
      expect(vi.getTimerCount()).toBe(1);
      vi.advanceTimersByTime(40_000);
      await vi.waitFor(() => expect(sockets[1]?.destroyed).toBe(true), patiently);
      vi.advanceTimersByTime(20_000);
      expect(vi.getTimerCount()).toBe(0);
    },
  );

  test.each(['timeout=0', 'timeout=2', 'max=9, Timeout = "2"'])(
    'a connection with Keep-Alive %s is closed before the server closes it',
    async parameters => {
      const { origin, server, sockets } = await loopback((_request, response) => {
        response.setHeader('Keep-Alive', parameters).end('ok');
      });
      server.keepAliveTimeout = 0; // the server never closes idle connections
      const transport = nodeTransport();
      await (await transport({ method: 'GET', origin, path: '/v1/x', headers: {}, streams: false })).text();
      await vi.waitFor(() => expect(sockets[0]?.destroyed).toBe(true), patiently);
    },
  );
});
