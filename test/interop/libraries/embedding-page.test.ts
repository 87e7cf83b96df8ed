import { Agent } from 'node:https';
import crossFetch from 'cross-fetch';
import nodeFetch from 'node-fetch-3';
import { expect, it } from 'vitest';
import { createCertificateAuthority } from '../../servers/certificate-authority.ts';
import { loopback } from '../../unit/node/loopback.ts';
import { runProgram } from './manual-reader.ts';

it.each([
  ['cross-fetch', crossFetch],
  ['node-fetch', nodeFetch],
])("the client of docs/embedding.md connects through %s with the host's agent", async (_, send) => {
  const authority = createCertificateAuthority();
  const { certificatePem: cert, keyPem: key } = authority.issue();
  const { origin } = await loopback((_, response) => response.end('{"data":{"over":"TLS"}}'), {
    tls: { cert, key },
  });
  const connect = await runProgram('embedding', 'function connect', { keep: 'connect' });
  const vault = connect(origin, send, new Agent({ ca: authority.caPem }));
  expect((await vault.read('kv/a')).data).toEqual({ over: 'TLS' });
});
