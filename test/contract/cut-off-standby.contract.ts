// @module-tag heavy

/** An OpenBao standby checks logins against its own data. One that was removed from raft gets no more writes. */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { VaultClient } from '../../src/client.ts';
import { type AuthMethod, appRole, openSession } from '../../src/index.ts';
import { userpass, wrappedSecretId } from '../../src/session/methods/index.ts';
import type { FakeCluster } from '../../src/testing/index.ts';
import { failure } from './errors.ts';
import { type ReadySubject, startReady } from './shared.ts';
import { type SubjectNode, target } from './target.ts';

describe.runIf(target().line.startsWith('openbao'))('a standby that is cut off', () => {
  let subject: ReadySubject;
  let leader: VaultClient;
  let standby: SubjectNode;
  let roleId: string;

  beforeAll(async () => {
    subject = await startReady({ nodes: 3 });
    leader = subject.root.withNode((await subject.active()).address);
    standby = (await subject.standbys())[0] as SubjectNode;
    for (const type of ['approle', 'userpass']) await leader.sys.auth.enable(type, { type });
    await leader.auth.approle().writeRole('app', {});
    roleId = await leader.auth.approle().readRoleId('app');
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
    expect((await failure(openSession(connect(), method()))).message).toContain('standby');
    await using session = await openSession(connect('leader'), method());
    expect((await session.vault.auth.token.lookupSelf()).policies).toEqual(['default']);
  }

  it('is named in the error for a new secret ID, which logs in with reads: "leader"', async () => {
    const { secret_id: secretId } = await leader.auth.approle().createSecretId('app');
    await expectLoginOnlyAtLeader(() => appRole({ roleId, secretId }));
  });

  it('is named in the error for a new password, which logs in with reads: "leader"', async () => {
    const password = 'correct-horse-battery';
    await leader.write('auth/userpass/users/ada', { password });
    expect((await failure(connect().write('auth/userpass/login/ada', { password }))).message).toContain(
      'standby',
    );
    await expectLoginOnlyAtLeader(() => userpass({ username: 'ada', password }));
  });

  // A standby of the fake forwards the lookup of a wrapping token.
  it.runIf(target().flavor)(
    'is named in the error for a new wrapping token, which works with reads: "leader"',
    async () => {
      const { wrap_info } = await leader.write('auth/approle/role/app/secret-id', {}, { wrapTtl: '10m' });
      const wrappingToken = wrap_info?.token ?? '';
      await expectLoginOnlyAtLeader(() =>
        appRole({ roleId, secretId: wrappedSecretId({ wrappingToken, role: 'app' }) }),
      );
    },
  );

  it('serves an old secret, except with reads: "leader"', async () => {
    await leader.kv1('app').write('a', { state: 'newest' });
    expect(await read('any')).not.toEqual({ state: 'newest' });
    expect(await read('leader')).toEqual({ state: 'newest' });
  });
});
