import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { findLeader, rehearseShares, sysKeys } from '../../../src/lifecycle/index.ts';
import { programIn } from '../../package/examples/run-operator.ts';
import { describeOnServers } from '../../servers/vitest/index.ts';
import { Gpg } from '../../unit/testing/pgp/gpg.ts';
import { startHardenedCluster } from '../live/hardened-cluster.ts';
import { startTransitSeal } from '../live/transit-seal.ts';

describeOnServers('the recipe for remote key holders', flavor => {
  it.each(['shamir', 'transit'])(
    'generates a root token and rekeys with a %s seal, with one process for each step',
    { timeout: 300_000 },
    async seal => {
      await using kms = seal === 'transit' ? await startTransitSeal(flavor) : undefined;
      await using cluster = await startHardenedCluster(
        flavor,
        kms && { env: kms.env, config: { seal: kms.seal } },
      );
      const { folder, vault } = cluster;
      const init = await cluster.bootstrap(kms && { init: { recovery_shares: 5, recovery_threshold: 3 } });
      const old = (init.recovery_keys ?? init.keys).slice(0, 3);
      const gpg = new Gpg();
      onTestFinished(() => gpg.stop());
      const fingerprints: string[] = [];
      for (const name of ['a', 'b', 'c']) {
        const key = await gpg.makeKey(`${name}@example.org`, 'ed25519', { algorithm: 'cv25519' });
        writeFileSync(join(folder, `${name}.pub`), Buffer.from(key.publicKey, 'base64'));
        fingerprints.push(key.fingerprint.toUpperCase());
      }
      const [a, b, c] = fingerprints as [string, string, string];
      const program = programIn(folder, readFileSync('examples/recipes/remote-ceremony.ts', 'utf8'));
      const env = {
        VAULT_ADDR: vault.nodes[2]!,
        NODES: vault.nodes.join(),
        VAULT_TOKEN: init.root_token,
        VAULT_CACERT: join(cluster.first.folder, 'ca.pem'),
      };
      const attempt = (words: string, share = '') => program.run(words, { env, input: `${share}\n` });
      async function run(words: string, share?: string) {
        const { code, out, err } = await attempt(words, share);
        expect(code, err).toBe(0);
        return out.trim();
      }
      const results = (nonce: string) =>
        Promise.all(
          readdirSync(folder)
            .filter(name => name.startsWith(nonce))
            .map(name => gpg.decrypt(readFileSync(join(folder, name)))),
        );

      const foreign = await run('root start b.pub');
      expect((await attempt(`root give ${foreign} ${a}`, old[0])).err).toContain('not the agreed one');
      expect((await attempt(`root give other ${b}`, old[0])).err).toContain('no attempt with this nonce');
      await run(`root cancel ${foreign}`);
      const keys = sysKeys(await findLeader(vault.withToken(init.root_token)));
      const plain = await (flavor.product === 'vault' ? keys.generateRoot : keys.generateRootToken).start();
      expect((await attempt(`root give ${plain.nonce} `, old[0])).err).toContain('not the agreed one');
      await run(`root cancel ${plain.nonce}`);
      const forRoot = await run('root start a.pub');
      for (const share of old) await run(`root give ${forRoot} ${a}`, share);
      const [token] = await results(forRoot);
      const root = vault.withToken(token);
      expect((await root.auth.token.lookupSelf()).policies).toEqual(['root']);

      const weaker = await run('rekey start 2 a.pub b.pub c.pub');
      expect(readdirSync(join(folder, 'backups/before-rekey')).join()).toContain('.snap');
      expect((await attempt(`rekey give ${weaker} 3 ${a} ${b} ${c}`, old[0])).err).toContain(
        'not the agreed one',
      );
      await run(`rekey cancel ${weaker}`);
      const nonce = await run('rekey start 3 a.pub b.pub c.pub');
      let printed = '';
      for (const share of old) await run(`rekey give ${nonce} 3 ${a} ${b} ${c}`, share);
      const shares = await results(nonce);
      for (const share of [...shares.slice(1), old[0]]) await attempt(`rekey verify ${nonce}`, share);
      for (const share of shares) printed = await run(`rekey verify ${nonce}`, share);
      expect(printed).toBe('The new shares are valid');
      expect((await rehearseShares(root, shares)).proven).toHaveLength(3);
      for (const secret of [...old, ...shares, token]) expect(program.printed()).not.toContain(secret);
    },
  );
});
