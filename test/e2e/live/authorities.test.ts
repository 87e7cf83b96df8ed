/** These tests need the issuer routes of the PKI engine, which the fake does not support. */
import { setTimeout } from 'node:timers/promises';
import { beforeAll, expect, it } from 'vitest';
import { certificate, pki } from '../../../src/engines/index.ts';
import { VaultClient } from '../../../src/index.ts';
import { httpsAgent, httpsServer } from '../../../src/node/index.ts';
import { initAndUnseal, startCluster } from '../../servers/index.ts';
import { describeOnServers } from '../../servers/vitest/index.ts';
import { listen, visit } from '../../unit/node/certificates/tools.ts';

type Issued = Record<'certificate' | 'csr' | 'key_id' | 'issuer_id', string>;

describeOnServers('a certificate that certificate() renews', flavor => {
  let root: VaultClient;
  let mounts = 0;
  beforeAll(async () => {
    const cluster = await startCluster({ flavor: flavor.id, storage: 'inmem' });
    root = new VaultClient({
      address: cluster.first.address,
      token: (await initAndUnseal(cluster)).rootToken,
    });
    return () => cluster.stop();
  });

  async function engineWithRoot(ttl: string) {
    const mount = `pki-${mounts++}`;
    await root.sys.mounts.enable(mount, { type: 'pki' });
    await pki(root, mount).writeRole('web', { key_type: 'ec', ttl: '1h' });
    const old = await pki(root, mount).generateRoot({ common_name: 'Old Root', key_type: 'ec', ttl });
    const write = async (path: string, body: Record<string, string>) =>
      (await root.write<Issued>(`${mount}/${path}`, body)).data;
    const open = (vault = root) =>
      certificate(vault, { mount, role: 'web', request: { common_name: 'localhost' } });
    async function crossSign(common_name: string, ttl: string): Promise<Issued> {
      const next = await write('root/rotate/internal', { common_name, key_type: 'ec', ttl: '200h' });
      const { csr } = await write('intermediate/cross-sign', { common_name, key_ref: next.key_id });
      const bridge = await write(`issuer/${old.issuer_id}/sign-intermediate`, { csr, common_name, ttl });
      await write('intermediate/set-signed', { certificate: bridge.certificate });
      await write('root/replace', { default: next.issuer_id });
      return next;
    }
    return { mount, old, write, open, crossSign };
  }

  it.each(['New Root', 'Old Root'])(
    'fails no TLS handshake while the CA is rotated to a cross-signed root named %s',
    async name => {
      const { old, open, crossSign } = await engineWithRoot('100h');
      await using early = await open();
      await using late = await open();
      const mutual = { requestCert: true, trustIssuer: true };
      const ports = await Promise.all(
        [early, late].map(tls => listen(httpsServer(tls, mutual, (_request, response) => response.end()))),
      );
      const allConnect = async (trust: object) => {
        for (const port of ports)
          for (const tls of [early, late])
            expect(
              (await visit({ port, agent: httpsAgent(tls, { ...trust, keepAlive: false }) })).status,
            ).toBe(200);
      };
      const next = await crossSign(name, '90h');
      for (const tls of [early, late]) {
        await tls.renew();
        await allConnect({ trustIssuer: true });
        await allConnect({ ca: old.certificate });
      }
      await allConnect({ ca: next.certificate });
    },
  );

  it('cannot be issued while the root CA is expired, and gets its full TTL from a new root CA', async () => {
    const { old, open, write, crossSign } = await engineWithRoot('2s');
    await write('issuer/default', { leaf_not_after_behavior: 'permit' });
    await setTimeout(old.expiration * 1000 + 1100 - Date.now());
    await expect(open()).rejects.toThrow('the authority "Old Root" expired');
    await crossSign('New Root', '10m');
    await using tls = await open();
    expect(Math.round((Number(tls.current.expiresAt) - Date.now()) / 60_000)).toBe(60);
    expect(tls.current.warnings).toEqual([]);
  });

  it("gets 90% of the issuer's remaining lifetime if the token's policy denies the not_after parameter", async () => {
    const { mount, open } = await engineWithRoot('30m');
    const rule = 'capabilities = ["update"]\ndenied_parameters = { "not_after" = [] }';
    await root.sys.policies.write(mount, `path "${mount}/issue/web" {\n${rule}\n}`);
    const { auth } = await root.write('auth/token/create', { policies: [mount] });
    await using tls = await open(root.withToken(auth?.client_token));
    expect(Math.round((Number(tls.current.expiresAt) - Date.now()) / 60_000)).toBe(27);
  });
});
