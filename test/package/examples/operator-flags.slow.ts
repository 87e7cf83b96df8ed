import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { TLSSocket } from 'node:tls';
import { expect, it } from 'vitest';
import { createCertificateAuthority } from '../../servers/certificate-authority.ts';
import { needsPosix } from '../../support/needs-program.ts';
import { testFolder } from '../../unit/audit/logs.ts';
import { loopback } from '../../unit/node/loopback.ts';
import { operatorIn } from './run-operator.ts';

it("the flags of example 07-operator win over the shell's variables", async context => {
  needsPosix(context, 'shell scripts');
  const [folder, authority] = [testFolder(), createCertificateAuthority()];
  const server = authority.issue({ dnsNames: ['vault.test'], ipAddresses: [] });
  const client = authority.issue({ commonName: 'ada' });
  const files = { ca: authority.caPem, cert: client.certificatePem, key: client.keyPem };
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
  writeFileSync(join(folder, 'helper'), '#!/bin/sh\necho "for-$VAULT_ADDR"', { mode: 0o700 });
  writeFileSync(join(folder, 'config'), `token_helper = "${folder}/helper"`);
  const seen: unknown[] = [];
  const named = await loopback(
    ({ socket, headers, url }, response) => {
      seen.push([(socket as TLSSocket).getPeerCertificate().subject.CN, headers['x-vault-token']]);
      const status = { initialized: true, sealed: false, standby: false, is_self: true, version: '2.7.2' };
      if (/health|seal-status|leader/.test(url ?? '')) response.end(JSON.stringify(status));
      else response.writeHead(403).end('{"errors":["permission denied"]}');
    },
    { tls: { cert: server.certificatePem, key: server.keyPem, ca: files.ca, requestCert: true } },
  );
  const usual = await loopback((_, response) => response.end());
  const env = {
    BAO_AGENT_ADDR: usual.origin,
    BAO_CACERT: 'missing',
    BAO_NAMESPACE: '..',
    BAO_CONFIG_PATH: 'config',
  };
  const flags = '--ca-cert ca --client-cert cert --client-key key --tls-server-name vault.test --namespace=';
  const operator = operatorIn(folder);

  for (const flag of ['--address', '--node']) {
    await operator.run(`peers ${flag} ${named.origin} ${flags}`, { env });
    expect(seen.splice(0)).toContainEqual(['ada', `for-${named.origin}`]);
  }
  const both = await operator.run(`peers --address ${named.origin} --node ${usual.origin}`);
  expect(both.err).toContain('--address cannot be combined');
  expect(usual.sockets).toEqual([]);

  await operator.run('peers --address= --ca-cert= --client-cert= --client-key= --tls-server-name=', {
    env: { BAO_ADDR: usual.origin, BAO_TOKEN: 'any' },
  });
  expect(usual.sockets).not.toEqual([]);
});
