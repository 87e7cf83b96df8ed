import { describe, expect, it } from 'vitest';
import { type AuditLogEntry, auditAlerts, tokenEntries, whoRead } from '../../../src/audit/index.ts';
import { VaultClient } from '../../../src/client.ts';
import { leastPolicy } from '../../../src/policy/index.ts';
import { all, entryOf, withoutComments } from './logs.ts';

type More = NonNullable<Parameters<typeof entryOf>[2]>;

const typesOf = async (entries: AuditLogEntry[]): Promise<string[]> =>
  (await all(auditAlerts(entries, { sensitivePaths: ['shop/*'], denials: { count: 1 } }))).map(
    ({ type }) => type,
  );
const readsOf = async (entries: AuditLogEntry[], path = 'shop/*'): Promise<number[]> =>
  (await whoRead(entries, path)).map(({ reads }) => reads);

it.each<[string, More]>([
  ['an unrecognized error', { auth: {}, error: 'lease count quota exceeded' }],
  ['an error and a policy result', { error: 'the request needs approval' }],
  ['a caller and an error', { auth: { policies: ['root'] }, error: 'wrapping token is not valid' }],
  ['neither a caller nor a policy result', { auth: {} }],
])('whoRead and auditAlerts do not count a request as executed if its audit line has %s', async (_, more) => {
  expect((await readsOf([entryOf(1, 'read shop/a', more)])).filter(Boolean)).toEqual([]);
  expect(await typesOf([entryOf(1, 'read shop/a', more), entryOf(2, 'delete sys/audit/a', more)])).toEqual(
    [],
  );
});

it('auditAlerts says "sensitive read" or "sensitive write" in its message, according to the operation', async () => {
  const alerts = auditAlerts([entryOf(1, 'read a'), entryOf(2, 'delete a')], { sensitivePaths: ['a'] });
  expect((await all(alerts)).map(({ message }) => message.split(':')[0])).toEqual([
    'sensitive read',
    'sensitive write',
  ]);
});

it('whoRead does not count a read of the KV v1 secret shop/destroy/db as a read of shop/db', async () => {
  const request = { mount_type: 'kv', mount_point: 'shop/' };
  expect(await readsOf([entryOf(1, 'read shop/destroy/db', { request })], 'shop/db')).toEqual([]);
});

it('auditAlerts counts a rate-limited login, which has only a request line, towards a denial-burst alert', async () => {
  const throttled = entryOf(1, 'update auth/userpass/login/bob', {
    auth: {},
    error: 'rate limit quota exceeded',
  });
  expect(await typesOf([throttled])).toEqual(['denial-burst']);
});

it('auditAlerts raises denial-burst, not a sensitive write, for a failed login under one of the sensitivePaths', async () => {
  const request = { namespace: { id: 'a', path: 'shop/' }, mount_point: 'shop/auth/userpass/' };
  const call = 'update auth/userpass/login/bob';
  const failed = entryOf(1, call, { request, type: 'response', error: 'invalid credentials' });
  expect(await typesOf([entryOf(1, call, { request }), failed])).toEqual(['denial-burst']);
});

describe('an audit log without mount_point and policy_results, as older versions of Vault write it,', () => {
  const caller = { policies: ['default', 'shop'], metadata: { role_name: 'shop' } };
  const old = (call: string, more: More = {}): AuditLogEntry[] =>
    (['request', 'response'] as const).map(type =>
      entryOf(1, call, { type, auth: caller, error: '', ...more }),
    );

  it.each(['shop', 'team/shop'])(
    'lets whoRead find the readers of a secret on the KV v2 mount %s, given its path without "data/"',
    async mount => {
      expect(await readsOf(old(`read ${mount}/data/pay/data/card`), `${mount}/pay/data/card`)).toEqual([1]);
      expect(await readsOf(old(`read ${mount}/data/pay/data/card`), `${mount}/data/pay/card`)).toEqual([]);
    },
  );

  it.each([
    ['update auth/k8s/prod/login', []],
    ['update auth/team/approle/role/a/secret-id', []],
    ['update auth/team/oidc/oidc/auth_url', []],
    ['update auth/k8s/prod/config', ['auth-change']],
    ['update auth/team/people/users/login', ['auth-change']],
  ])('makes auditAlerts map the request "%s" to the alert types %j', async (call, types) => {
    expect(await typesOf(old(call))).toEqual(types);
  });

  it('lets auditAlerts count failed logins at a nested mount towards a denial-burst alert', async () => {
    const failed = entryOf(1, 'update auth/k8s/prod/login', {
      type: 'response',
      auth: {},
      error: 'invalid request',
    });
    expect(await typesOf([failed])).toEqual(['denial-burst']);
  });

  it('makes leastPolicy omit denied requests, and paths that need no policy', () => {
    const entries = [
      ...old('read shop/data/a'),
      ...old('delete team/pki/root'),
      ...old('read shop/data/b', { error: 'permission denied' }),
      ...['update auth/k8s/prod/login', 'update sys/seal', 'read sys/internal/ui/mounts/shop'].flatMap(call =>
        old(call),
      ),
    ];
    expect(withoutComments(leastPolicy(entries, { role: 'shop' }))).toBe(
      leastPolicy({ 'shop/data/a': ['read'], 'team/pki/root': ['delete', 'sudo'] }),
    );
  });
});

describe('a request that a standby forwards', () => {
  const token = 'hmac-sha256:0';
  const linesOf = (n: number, call: string, error?: string): [AuditLogEntry, AuditLogEntry] => {
    const request = { remote_port: 1, client_token: token };
    return [
      entryOf(n, call, { request }),
      entryOf(n, call, { request, type: 'response', ...(error && { error }) }),
    ];
  };
  const readOnly = '1 error occurred:\n\t* cannot write to readonly storage\n\n';
  const vault = new VaultClient({ address: 'http://127.0.0.1:1' });
  const idsOf = async (entries: AuditLogEntry[]): Promise<string> =>
    (await all(tokenEntries(vault, entries, { token }))).map(({ request }) => request.id).join('');

  it.each([readOnly, 'failed to persist keyring: node is not the leader'])(
    'is counted once if the standby logged the error %j, even with clock skew',
    async error => {
      const [[a, b], [c, d]] = [linesOf(1, 'read shop/a', error), linesOf(2, 'read shop/a')];
      for (const entries of [
        [a, b, c, d],
        [a, c, b, d],
        [c, a, b, d],
        [c, a, d, b],
        [c, d, a, b],
      ]) {
        expect(await readsOf(entries)).toEqual([1]);
        expect(await idsOf(entries)).toBe('22');
        expect(await typesOf(entries)).toEqual(['sensitive-read']);
      }
    },
  );

  it("is reported by tokenEntries and auditAlerts from the standby's log alone", async () => {
    expect(await idsOf(linesOf(1, 'update shop/a', readOnly))).toBe('11');
    expect(await typesOf(linesOf(1, 'update shop/a', readOnly))).toHaveLength(1);
  });

  it('is yielded by tokenEntries before it throws for a later invalid entry', async () => {
    const found = tokenEntries(vault, [linesOf(1, 'read shop/a')[0], 'bytes' as never], { token });
    expect((await found.next()).value).toMatchObject({ request: { id: '1' } });
    await expect(found.next()).rejects.toThrow('pass readAuditLog');
  });

  it('is reported by tokenEntries and auditAlerts before they rethrow a read error of the log', async () => {
    function* failing(): Generator<AuditLogEntry> {
      yield* linesOf(1, 'delete sys/audit/a');
      yield linesOf(2, 'delete sys/audit/a')[0];
      throw new Error('EIO');
    }
    const [ids, keys]: [unknown[], unknown[]] = [[], []];
    await expect(async () => {
      for await (const { request } of tokenEntries(vault, failing(), { token })) ids.push(request.id);
    }).rejects.toThrow('EIO');
    await expect(async () => {
      for await (const { key } of auditAlerts(failing())) keys.push(key);
    }).rejects.toThrow('EIO');
    expect([ids.join(''), keys.join('')]).toEqual(['112', '12']);
  });

  it('is not treated as a duplicate of a much later request, or of one with another path or operation', async () => {
    const attempt = linesOf(1, 'update shop/a', readOnly);
    for (const other of [
      linesOf(60, 'update shop/a'),
      linesOf(2, 'update shop/b'),
      linesOf(2, 'delete shop/a'),
    ])
      expect(await typesOf([...attempt, ...other])).toHaveLength(2);
  });

  it('is reported separately from a second identical request that has no response line', async () => {
    const [first, [again]] = [linesOf(1, 'delete sys/audit/a'), linesOf(2, 'delete sys/audit/a')];
    expect(await typesOf([...first, again])).toHaveLength(2);
    expect(await typesOf([...first, again, entryOf(30, 'read shop/a')])).toEqual([
      'audit-change',
      'audit-change',
      'sensitive-read',
    ]);
    expect(await idsOf([...first, again])).toBe('112');
  });

  it('raises its alert at once, without waiting for more lines, if no earlier request is identical', async () => {
    async function* live(): AsyncGenerator<AuditLogEntry> {
      yield linesOf(1, 'delete sys/audit/a')[0];
      throw new Error('the alert waits for another line');
    }
    expect((await auditAlerts(live()).next()).value).toMatchObject({ key: '1' });
  });
});
