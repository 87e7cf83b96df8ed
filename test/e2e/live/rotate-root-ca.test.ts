import { X509Certificate } from 'node:crypto';
import { readFileSync } from 'node:fs';
import type { AddressInfo } from 'node:net';
import { expect, it } from 'vitest';
import { certificate } from '../../../src/engines/index.ts';
import { VaultClient } from '../../../src/index.ts';
import { httpsServer } from '../../../src/node/index.ts';
import { outputOf } from '../../package/examples/migration-pages.ts';
import { initAndUnseal, startCluster } from '../../servers/index.ts';
import { describeOnServers } from '../../servers/vitest/index.ts';
import { listen } from '../../unit/node/loopback.ts';
import { programOf } from '../long/manual-on-terminal.ts';

describeOnServers('examples/recipes/rotate-root-ca.ts', flavor => {
  it('replaces the root, and peers that trust either root accept a renewed certificate', async () => {
    await using cluster = await startCluster({ flavor: flavor.id, storage: 'inmem' });
    const { address } = cluster.first;
    const { rootToken: token } = await initAndUnseal(cluster);
    const vault = new VaultClient({ address, token });
    const place = { folder: cluster.folder, env: { VAULT_ADDR: address, VAULT_TOKEN: token } };
    const run = (code: string) => outputOf({ language: 'ts', code }, place);
    const readRoot = async () => (await vault.read<{ certificate: string }>('pki/cert/ca')).data.certificate;

    await run(`import { VaultClient } from '@org/vault-lifecycle';
      import { fromEnv } from '@org/vault-lifecycle/node';
      const vault = new VaultClient(fromEnv());
      ${programOf('engines.md', 'generateRoot')}`);
    const oldRoot = await readRoot();
    const servername = 'app.example.com';
    await using tls = await certificate(vault, { role: 'web', request: { common_name: servername } });
    const server = httpsServer(tls, {}, (_, response) => response.end('{"data":{"over":"TLS"}}'));
    await listen(server);
    const origin = `https://127.0.0.1:${(server.address() as AddressInfo).port}`;

    await run(readFileSync('examples/recipes/rotate-root-ca.ts', 'utf8'));
    const newRoot = await readRoot();
    expect(new X509Certificate(newRoot).issuer).toBe('CN=Example Root 2');
    await tls.renew();
    for (const ca of [oldRoot, newRoot]) {
      const peer = new VaultClient({ address: origin, tls: { ca, servername } });
      expect((await peer.read('kv/a')).data).toEqual({ over: 'TLS' });
    }
  });
});
