import { describe, expect, it } from 'vitest';
import { VaultClient } from '../../../src/client.ts';
import { abortable } from '../../../src/core/wait.ts';
import { TransportTimeout } from '../../../src/http/transport.ts';
import { patchMetadata } from '../../../src/secrets/index.ts';
import { failure } from '../../support/failure.ts';
import { VirtualClock } from '../../support/virtual-clock.ts';
import { networkError, type Step, scriptedTransport } from '../http/scripted-transport.ts';

const v1 = { body: { data: { type: 'kv', options: null } } };
const v2 = { body: { data: { type: 'kv', options: { version: '2' } } } };
const done = { status: 204 };
const denied = { status: 403, body: { errors: ['1 error occurred:\n\t* permission denied\n\n'] } };
const missing = { status: 404, body: { errors: [] } };
const limited = { status: 429, body: { errors: ['rate limit quota exceeded'] } };
const timeout = new TransportTimeout(1000);
const hang: Step = ({ signal }) => abortable<Error>({ signal }, () => () => {});

/** A client whose version lookups follow one script, and whose other requests follow another. */
function scripted(lookupSteps: readonly Step[], requestSteps: readonly Step[], attempts = 1) {
  const [lookups, requests] = [scriptedTransport(...lookupSteps), scriptedTransport(...requestSteps)];
  const clock = new VirtualClock();
  const vault = new VaultClient({
    address: 'http://127.0.0.1:8200',
    transport: request => (request.path.includes('/ui/mounts/') ? lookups : requests)(request),
    clock,
    random: () => 0,
    retry: { attempts },
  });
  const paths = () => requests.sent.map(({ path }) => path.replace('/v1/', ''));
  return { vault, clock, lookups: lookups.sent, paths };
}

describe('the KV version lookup', () => {
  it('is sent once for each mount, and shared with clients that have another token', async () => {
    const { vault, lookups } = scripted([v2], [done]);
    for (const client of [vault, vault.withToken('other')])
      for (const mount of ['one', 'two']) await client.kv(mount).delete('app');
    expect(lookups).toHaveLength(2);
  });

  it('delays a request by at most a second, and is skipped for a minute after a timeout', async () => {
    const { vault, clock, lookups } = scripted([timeout], [done]);
    await clock.advance(100_000);
    const counts: number[] = [];
    for (const waitMs of [0, 59_999, 1]) {
      await clock.advance(waitMs);
      await vault.kv('kv').delete('app', { timeoutMs: 30_000 });
      counts.push(lookups.length);
    }
    expect([counts, lookups[0]?.timeoutMs]).toEqual([[1, 1, 2], 1000]);
  });

  it('makes the KV v2 call kv.delete throw on a KV v1 mount, even if the first lookup was rate limited', async () => {
    const { vault } = scripted([limited, v1], [done]);
    expect((await failure(vault.kv('kv').delete('app'))).code).toBe('UNSUPPORTED_BY_SERVER');
  });

  it('recognizes KV v1 if the response has no options', async () => {
    const { vault, paths } = scripted([{ body: { data: { type: 'kv' } } }], [done]);
    await vault.secrets('kv').write('app', { a: 1 });
    expect(paths()).toEqual(['kv/app']);
  });

  it.each([
    ['the first lookup', [hang]],
    ['the lookup that follows a timeout', [timeout, hang]],
  ])('lets the caller abort during %s', async (_, steps) => {
    const { vault, clock, paths } = scripted(steps, [done]);
    const controller = new AbortController();
    const writing = failure(vault.secrets('kv').write('app', { a: 1 }, { signal: controller.signal }));
    await clock.settle();
    controller.abort();
    expect([(await writing).code, paths()]).toEqual(['ABORTED', []]);
  });

  it.each(['config', 'data/app', '/metadata/app'])(
    'makes kv1.delete("%s") throw on a KV v2 mount, before the delete is sent',
    async path => {
      const { vault, paths } = scripted([v2], [done]);
      const { code } = await failure(vault.kv1('kv').delete(path));
      expect([code, paths()]).toEqual(['UNSUPPORTED_BY_SERVER', []]);
    },
  );
});

describe('vault.secrets, which detects the KV version of a mount,', () => {
  it('throws TIMEOUT and writes nothing while the KV version lookup keeps timing out', async () => {
    const { vault, paths } = scripted([timeout], [done]);
    const write = async () => (await failure(vault.secrets('kv').write('app', { a: 1 }))).code;
    expect([await write(), await write(), paths()]).toEqual(['TIMEOUT', 'TIMEOUT', []]);
  });

  it('finds a KV v1 secret although the first lookups were rate limited', async () => {
    const { vault } = scripted([limited, limited, v1], [missing, { body: { data: { a: 1 } } }]);
    expect(await vault.secrets('kv').get('app')).toEqual({ data: { a: 1 } });
  });

  it('reports the rate limit, not a missing secret, while the version is unknown', async () => {
    const { vault } = scripted([limited], [missing]);
    expect((await failure(vault.secrets('kv').get('app'))).code).toBe('RATE_LIMITED');
  });

  it('throws a server error without retrying the read as KV v1 while the KV version is unknown', async () => {
    const { vault, paths } = scripted([limited, v1], [{ status: 500, body: { errors: ['internal error'] } }]);
    const { code } = await failure(vault.secrets('kv').get('app'));
    expect([code, paths()]).toEqual(['SERVER_ERROR', ['kv/data/app']]);
  });

  it.each([
    ['known', v2, false],
    ['only assumed', denied, true],
  ])(
    'suggests KV v1 in a 403 error only if the KV version is uncertain (version: %s)',
    async (_, step, mentions) => {
      const { message } = await failure(scripted([step], [denied]).vault.secrets('kv').get('app'));
      expect(message.includes('For KV v1')).toBe(mentions);
    },
  );
});

describe.each<[string, (vault: VaultClient, fields: object) => Promise<void>]>([
  ['writeMetadata', (vault, fields) => vault.kv('kv').writeMetadata('app', fields)],
  ['patchMetadata', (vault, fields) => patchMetadata(vault, 'kv', 'app', fields)],
])('%s after a lost response', (_, change) => {
  it('is retried if the call has no metadata_cas', async () => {
    const { vault, paths } = scripted([v2], [networkError('ECONNRESET'), done], 2);
    await change(vault, { max_versions: 3 });
    expect(paths()).toHaveLength(2);
  });

  it('is not retried with metadata_cas, which would conflict with its own change', async () => {
    const health = { body: { initialized: true, version: '2.7.2' } };
    const { vault, paths } = scripted([v2], [health, networkError('ECONNRESET'), done], 2);
    const { code } = await failure(change(vault, { metadata_cas: 1 }));
    expect([code, paths().filter(path => path.includes('metadata')).length]).toEqual(['NETWORK', 1]);
  });
});
