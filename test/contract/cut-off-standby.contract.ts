// @module-tag heavy

import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { VaultClient } from '../../src/client.ts';
/** An OpenBao standby checks logins and removals against its own data. One that was removed from raft gets no more writes. */
import { pki } from '../../src/engines/index.ts';
import { type AuthMethod, appRole, openSession } from '../../src/index.ts';
import { userpass, wrappedSecretId } from '../../src/session/methods/index.ts';
import type { FakeCluster } from '../../src/testing/index.ts';
import { networkError } from '../unit/http/scripted-transport.ts';
import { failure } from './errors.ts';
import { type Removal, removals } from './removals.ts';
import { type ReadySubject, startReady, unique } from './shared.ts';
import { type SubjectNode, target } from './target.ts';

describe.runIf(target().line.startsWith('openbao'))('a standby that is cut off', () => {
  let subject: ReadySubject;
  let leader: VaultClient;
  let standby: SubjectNode;
  let roleId: string;
  let oldSecretId: string;

  beforeAll(async () => {
    subject = await startReady({ nodes: 3 });
    leader = subject.root.withNode((await subject.active()).address);
    standby = (await subject.standbys())[0] as SubjectNode;
    for (const type of ['approle', 'userpass']) await leader.sys.auth.enable(type, { type });
    await leader.auth.approle().writeRole('app', {});
    roleId = await leader.auth.approle().readRoleId('app');
    oldSecretId = (await leader.auth.approle().createSecretId('app')).secret_id;
    await leader.sys.mounts.enable('secret', { type: 'kv-v2' });
    await leader.kv('secret').list();
    await leader.sys.mounts.enable('pki', { type: 'pki' });
    await pki(leader).generateRoot({ common_name: 'Root', key_type: 'ec', ttl: '24h' });
    await pki(leader).writeRole('app', {
      allow_any_name: true,
      key_type: 'ec',
      ttl: '1h',
      generate_lease: true,
    });
    await leader.sys.mounts.enable('app', { type: 'kv' });
    await leader.kv1('app').write('a', { state: 'old' });
    await subject.eventually('the standby has the secret', () => read('any'));
    // A removed node of the fake forwards logins, so there the standby's data is frozen instead.
    if (subject.fake) (subject.fake as FakeCluster).lag(standby.id, Number.POSITIVE_INFINITY);
    else await leader.write('sys/storage/raft/remove-peer', { server_id: standby.id });
    let writes = 0;
    await subject.eventually('the standby misses a write', async () => {
      await leader.kv1('app').write('a', { state: `new ${++writes}` });
      await subject.passTime(500);
      return (await read('any'))['state'] !== `new ${writes}`;
    });
  });
  afterAll(() => subject.stop());

  /** A client that prefers the standby, and also knows the leader. */
  const connect = (reads?: 'any' | 'leader'): VaultClient =>
    subject.connect({ address: standby.address, nodes: leader.nodes, ...(reads && { reads }) });
  const read = (reads: 'any' | 'leader') => connect(reads).withToken(subject.rootToken).kv1('app').read('a');

  async function expectLoginOnlyAtLeader(method: () => AuthMethod): Promise<void> {
    expect((await failure(openSession(connect('any'), method()))).message).toContain('standby');
    await using session = await openSession(connect(), method());
    expect((await session.vault.auth.token.lookupSelf()).policies).toEqual(['default']);
  }

  it('is passed over for a new secret ID', async () => {
    const { secret_id: secretId } = await leader.auth.approle().createSecretId('app');
    await expectLoginOnlyAtLeader(() => appRole({ roleId, secretId }));
  });

  it('is passed over for a new password', async () => {
    const password = 'correct-horse-battery';
    await leader.write('auth/userpass/users/ada', { password });
    expect((await connect().write('auth/userpass/login/ada', { password })).auth).toBeTruthy();
    await expectLoginOnlyAtLeader(() => userpass({ username: 'ada', password }));
  });

  // A standby of the fake forwards the lookup of a wrapping token.
  it.runIf(target().flavor)('is passed over for a new wrapping token', async () => {
    const { wrap_info } = await leader.write('auth/approle/role/app/secret-id', {}, { wrapTtl: '10m' });
    const wrappingToken = wrap_info?.token ?? '';
    await expectLoginOnlyAtLeader(() =>
      appRole({ roleId, secretId: wrappedSecretId({ wrappingToken, role: 'app' }) }),
    );
  });

  it('takes a login if the leader cannot be reached', async () => {
    const { transport } = subject;
    const vault = subject.connect({
      address: standby.address,
      nodes: leader.nodes,
      transport: request =>
        request.origin === standby.address
          ? transport(request)
          : Promise.reject(networkError('ECONNREFUSED')),
    });
    const auth = await vault.auth.approle().login({ roleId, secretId: oldSecretId });
    expect((await leader.auth.token.lookup(auth.client_token)).policies).toEqual(['default']);
  });

  it.for(removals)('confirms no %s that it has not applied', async ([, isFalselyConfirmed, create]) => {
    const remains = ({ find }: Removal) => find().then(Boolean, () => false);
    const first = await create(leader, unique('raw'));
    const [method, path, body] = first.raw;
    const headers = { 'X-Vault-Token': subject.rootToken };
    const { ok } = await subject.fetch(`${standby.address}/v1/${path}`, {
      method,
      headers,
      body: JSON.stringify(body),
    });
    expect([ok, await remains(first)]).toEqual([true, isFalselyConfirmed]);

    for (const nodes of [[], leader.nodes]) {
      const removal = await create(leader, unique('gone'));
      const vault = subject.connect({ address: standby.address, nodes, token: subject.rootToken });
      const code = await removal.remove(vault).then(
        () => 'resolved',
        ({ code }) => code,
      );
      const isRefused = isFalselyConfirmed && nodes.length === 0 && target().line === 'openbao-2.6';
      expect([code, await remains(removal)]).toEqual(
        isRefused ? ['UNSUPPORTED_BY_SERVER', true] : ['resolved', false],
      );
    }
  });

  it('serves an old secret, except with reads: "leader"', async () => {
    await leader.kv1('app').write('a', { state: 'newest' });
    expect(await read('any')).not.toEqual({ state: 'newest' });
    expect(await read('leader')).toEqual({ state: 'newest' });
  });
});
