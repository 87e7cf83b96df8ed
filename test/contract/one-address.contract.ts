// @module-tag heavy

/** What a client with a single address may do, if that reaches a standby. Only OpenBao 2.6 cannot be made to forward. */
import { beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import type { VaultClient, VaultClientOptions } from '../../src/client.ts';
import { transit } from '../../src/engines/index.ts';
import { appRole, openSession } from '../../src/index.ts';
import { watchSecret } from '../../src/secrets/index.ts';
import { type ReadyOptions, type ReadySubject, startReady, unique } from './shared.ts';
import { target } from './target.ts';

const servesOldData = target().line === 'openbao-2.6';

async function cluster(options?: ReadyOptions) {
  const subject = await startReady({ nodes: 3, ...options });
  const { root } = subject;
  for (const mount of ['one', 'two']) await root.sys.mounts.enable(mount, { type: 'kv' });
  await root.sys.mounts.enable('transit', { type: 'transit' });
  await transit(root).keys.create('app');
  await root.sys.auth.enable('approle', { type: 'approle' });
  await root.sys.policies.write('app', 'path "*" { capabilities = ["read", "update"] }');
  await root.auth.approle().writeRole('app', { role_id: 'app', token_policies: ['app'] });
  await root.auth.approle().createCustomSecretId('app', { secret_id: 'example' });
  await root.kv1('two').write('app', { n: 1 });
  const [active, standbys] = [await subject.active(), await subject.standbys()];
  for (const { address } of standbys)
    await subject.eventually('the standby has the secret', () =>
      root.withNode(address).kv1('two').read('app'),
    );
  const connect = (more: Partial<VaultClientOptions>) =>
    subject.connect({ nodes: [], token: subject.rootToken, clock: subject.clock, ...more });
  return {
    subject,
    connect,
    active: active.address,
    standbys: standbys.map(({ address }) => address) as [string, string],
  };
}

/** Returns what becomes of a read after a write, and of a removal. */
async function outcomesAt(vault: VaultClient, { root }: ReadySubject) {
  const [kv, path] = [vault.kv1('one'), unique('app')];
  await kv.write(path, { n: 1 });
  const read = await kv.read(path).catch(({ code }) => code);
  const removal = await kv.delete(path).catch(({ code }) => code);
  const remains = (await root.withReads('leader').kv1('one').list()).includes(path);
  return { read, removal, remains };
}

const done = { read: { n: 1 }, removal: undefined, remains: false };
const refused = { read: 'UNSUPPORTED_BY_SERVER', removal: 'UNSUPPORTED_BY_SERVER', remains: true };

describe('a client with one address', () => {
  let at: Awaited<ReturnType<typeof cluster>>;
  beforeAll(async () => {
    at = await cluster();
    return () => at.subject.stop();
  });

  it.for<[string, () => Promise<Partial<VaultClientOptions>>]>([
    ['a standby', async () => ({ address: at.standbys[0] })],
    ['a load balancer', () => at.subject.balancer()],
    ['a standby, and that of another', async () => ({ address: at.standbys[0], nodes: [at.standbys[1]] })],
  ])('of %s sees its write and removes it, or throws', async ([, options]) => {
    const vault = at.connect(await options());
    for (const _ of [1, 2, 3])
      expect(await outcomesAt(vault, at.subject)).toEqual(servesOldData ? refused : done);
  });

  it('of a standby reads other mounts after a write, and with reads: "any" its own', async () => {
    const vault = at.connect({ address: at.standbys[0] });
    await vault.kv1('one').write('state', { n: 1 });
    expect(await vault.kv1('two').read('app')).toEqual({ n: 1 });
    await at.subject.eventually('the standby has it', () => vault.withReads('any').kv1('one').read('state'));
    const removal = await vault
      .withReads('any')
      .kv1('one')
      .delete('state')
      .catch(({ message }) => message);
    expect(removal).toEqual(
      servesOldData
        ? expect.stringMatching(/"nodes".*active node.*"disable_standby_reads".*2\.7/)
        : undefined,
    );
  });

  it('of a standby serves a service that logs in, renews, reads, watches, encrypts and closes', async () => {
    const vault = at.connect({ address: at.standbys[0], token: undefined });
    const session = await openSession(vault, appRole({ roleId: 'app', secretId: 'example' }), {
      signal: AbortSignal.timeout(60_000),
    });
    const { accessor } = await session.vault.auth.token.renewSelf();
    await transit(session).encrypt('app', 'a');
    expect(await session.vault.kv1('two').read('app')).toEqual({ n: 1 });
    await session.vault.read('transit/keys/app');
    await using watch = await watchSecret(session, { mount: 'two', path: 'app', onChange() {} });
    await watch.check();
    await session.close();
    expect(await at.subject.root.withReads('leader').auth.token.accessors()).not.toContain(accessor);
  });

  it('that follows the active node works, also after an election', async () => {
    const { subject } = at;
    let origin = at.active;
    let lagging = 0;
    const vault = at.connect({
      address: at.active,
      transport: request => subject.transport({ ...request, origin: lagging-- > 0 ? at.active : origin }),
    });
    expect(await outcomesAt(vault, subject)).toEqual(done);
    await subject.root.withNode(at.active).sys.stepDown();
    origin = await subject.eventually('another node is active', async () => {
      const { address } = await subject.active();
      return address !== at.active && address;
    });
    await subject.eventually('the former leader serves', () =>
      subject.root.withNode(at.active).kv1('two').read('app'),
    );
    // The load balancer's health check notices a moment later.
    lagging = 4;
    expect(await outcomesAt(vault, subject)).toEqual(done);
  });
});

it.runIf(target().line.startsWith('openbao'))(
  'standbys with disable_standby_reads serve every client',
  async () => {
    const { subject, connect, standbys } = await cluster({ disableStandbyReads: true });
    onTestFinished(() => subject.stop());
    for (const options of [{ address: standbys[0] }, await subject.balancer()])
      expect(await outcomesAt(connect(options), subject)).toEqual(done);
  },
);
