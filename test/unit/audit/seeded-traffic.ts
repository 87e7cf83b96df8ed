import type { AuditAlert } from '../../../src/audit/index.ts';
import { seededRandom } from '../../../src/testing/controls/seeded-random.ts';
import type { ReadySubject } from '../../contract/shared.ts';
import type { SubjectNode } from '../../contract/target.ts';
import { policyOf } from '../policy/policy-helpers.ts';

type Sender = 'root' | 'app' | 'stranger' | 'revoked' | 'nobody';

interface Kind {
  readonly sender: Sender;
  /** `#` stands for a name that no other request has. */
  readonly route: string;
  readonly body?: object | string;
  readonly status: number;
  readonly alerts?: readonly AuditAlert['type'][];
  /** Whether it counts towards a burst. */
  readonly isDenial?: true;
  /** The lines of a standby and of the active node, if it is sent to a standby of OpenBao. */
  readonly lines: readonly [standby: string, active: string];
}

export interface Sent extends Kind {
  readonly method: string;
  readonly path: string;
  readonly node: SubjectNode;
}

const served = 'allowed; allowed';
const denied = 'denied, permission denied; denied, permission denied';
const local = [served, ''] as const;
const stored = ['allowed; allowed, readonly storage', served] as const;
const unknown = ['please forward', 'permission denied; permission denied'] as const;
const sensitive = ['sensitive-read'] as const;
const policy = { policy: '# Allows nothing.' };
const login = { role_id: 'web', secret_id: 'canary-secret-id' };

// biome-ignore format: a table
const kinds: readonly Kind[] = [
  { sender: 'app', route: 'GET shop/data/pay/card', status: 200, alerts: sensitive, lines: local },
  { sender: 'app', route: 'GET shop/data/pay/#', status: 404, alerts: sensitive, lines: local },
  { sender: 'app', route: 'GET shop/data/open', status: 200, lines: local },
  { sender: 'app', route: 'POST shop/data/pay/#', body: { data: { a: 1 } }, status: 200, alerts: sensitive, lines: stored },
  { sender: 'app', route: 'POST shop/data/pay/same', body: { data: { a: 1 } }, status: 200, alerts: sensitive, lines: stored },
  { sender: 'app', route: 'POST shop/data/pay/same', body: { data: { a: 1 } }, status: 200, alerts: sensitive, lines: stored },
  { sender: 'app', route: 'POST shop/destroy/pay/old-#', body: { versions: [1] }, status: 204, alerts: sensitive, lines: stored },
  { sender: 'app', route: 'DELETE shop/metadata/pay/old-#', status: 204, alerts: sensitive, lines: stored },
  { sender: 'app', route: 'PUT sys/policies/acl/#', body: policy, status: 204, alerts: ['policy-change'], lines: stored },
  { sender: 'app', route: 'POST identity/group', body: {}, status: 200, alerts: ['policy-change'], lines: stored },
  { sender: 'app', route: 'GET sys/ha-status', status: 200, lines: stored },
  { sender: 'root', route: 'POST auth/token/create', body: { policies: ['default'] }, status: 200, alerts: ['root-token'], lines: ['allowed; allowed, invalid request', served] },
  { sender: 'root', route: 'POST auth/token/create', body: { type: 'other' }, status: 400, alerts: ['root-token'], lines: ['allowed; allowed, invalid request', ''] },
  { sender: 'stranger', route: 'GET shop/data/pay/card', status: 403, isDenial: true, lines: [denied, ''] },
  { sender: 'stranger', route: 'PUT sys/policies/acl/#', body: policy, status: 403, isDenial: true, lines: [denied, ''] },
  { sender: 'revoked', route: 'GET shop/data/pay/card', status: 403, isDenial: true, lines: unknown },
  { sender: 'revoked', route: 'DELETE sys/audit/file', status: 403, isDenial: true, lines: unknown },
  { sender: 'nobody', route: 'GET shop/data/pay/card', status: 403, isDenial: true, lines: unknown },
  { sender: 'app', route: 'POST shop/data/pay/#', body: {}, status: 400, alerts: sensitive, lines: ['allowed; allowed, invalid request', ''] },
  { sender: 'app', route: 'POST shop/data/pay/#', body: '{"data":no}', status: 400, lines: ['', ''] },
  { sender: 'app', route: 'POST auth/approle/role/#', body: { token_ttl: 'soon' }, status: 400, lines: ['error converting; invalid request', ''] },
  { sender: 'app', route: 'POST till/pin', body: { pin: 1 }, status: 429, lines: ['rate limit', ''] },
  { sender: 'nobody', route: 'GET till/pin', status: 429, lines: ['rate limit', ''] },
  { sender: 'nobody', route: 'POST auth/approle/login', body: login, status: 200, lines: ['allowed; invalid request', 'allowed; ok'] },
  { sender: 'nobody', route: 'POST auth/approle/login', body: { ...login, secret_id: 'wrong' }, status: 400, isDenial: true, lines: ['allowed; invalid credentials', ''] },
];

export interface Traffic {
  readonly tokens: Readonly<Record<Sender, string>>;
  /** Each kind of request for each node, in a seeded order. */
  readonly requests: readonly Sent[];
  /** Returns the status. */
  send(request: Sent): Promise<number>;
}

/** Sets up a cluster, and returns once every node has applied the setup. */
export async function seededTraffic(subject: ReadySubject, seed: string): Promise<Traffic> {
  const root = subject.root.withNode((await subject.active()).address);
  const requests = shuffled(
    seed,
    subject.nodes.flatMap(node => kinds.map(kind => ({ ...kind, node }))),
  ).map((kind, n): Sent => {
    const [method = '', path = ''] = kind.route.replace('#', `n${n}`).split(' ');
    return { ...kind, method, path };
  });
  if (Object.keys(await root.sys.audit.list()).length === 0)
    await root.sys.audit.enable('file', { type: 'file', options: { file_path: 'audit.log' } });
  await root.sys.mounts.enable('shop', { type: 'kv', options: { version: '2' } });
  await root.sys.mounts.enable('till', { type: 'kv' });
  await subject.eventually('KV is ready', () => root.kv('shop').write('open', { a: 1 }));
  for (const name of ['pay/card', ...requests.flatMap(({ path }) => /pay\/old-.*/.exec(path) ?? [])])
    await root.kv('shop').write(name, { a: 1 });
  await root.write('sys/auth/approle', { type: 'approle' });
  await root.write('auth/approle/role/web', { role_id: login.role_id, token_policies: ['default'] });
  await root.write('auth/approle/role/web/custom-secret-id', { secret_id: login.secret_id });
  // The first login also stores an entity, for which a standby logs another error.
  await root.write('auth/approle/login', login);
  await root.write('sys/auth/approle/tune', { user_lockout_config: { lockout_disable: true } });
  await root.sys.policies.write('app', policyOf('* create read update delete sudo'));
  const create = async (name: string) => (await root.auth.token.create({ policies: [name] })).client_token;
  const [app, stranger, revoked] = [await create('app'), await create('default'), await create('app')];
  const tokens = { root: subject.rootToken, app, stranger, revoked, nobody: '' };
  await root.write('auth/token/revoke', { token: revoked });
  await root.write('sys/quotas/config', { enable_rate_limit_audit_logging: true });
  await root.write('sys/quotas/rate-limit/till', { path: 'till/', rate: 1, interval: '1h' });

  async function send({
    node,
    method,
    path,
    sender,
    body,
  }: Pick<Sent, 'node' | 'method' | 'path' | 'sender' | 'body'>) {
    const response = await subject.fetch(`${node.address}/v1/${path}`, {
      method,
      headers: sender === 'nobody' ? {} : { 'X-Vault-Token': tokens[sender] },
      body: typeof body === 'object' ? JSON.stringify(body) : (body ?? null),
    });
    await response.arrayBuffer();
    return response.status;
  }

  // The quota was written last, and each node of OpenBao counts on its own.
  for (const node of subject.nodes) {
    await subject.eventually(`${node.id} has applied the quota`, async () => {
      const probe = { node, method: 'GET', sender: 'root' } as const;
      return (await send({ ...probe, path: 'sys/quotas/rate-limit/till' })) === 200;
    });
    const anonymous = { node, method: 'GET', path: 'till/pin', sender: 'nobody' } as const;
    await subject.eventually(`${node.id} enforces the quota`, async () => (await send(anonymous)) === 429);
    // A standby of OpenBao rejects requests to a new KV 2 engine for another second.
    const read = { node, method: 'GET', path: 'shop/data/open', sender: 'app' } as const;
    await subject.eventually(`${node.id} serves KV`, async () => (await send(read)) === 200);
  }
  return { tokens, requests, send };
}

function shuffled<Item>(seed: string, items: Item[]): Item[] {
  const random = seededRandom(seed);
  return Array.from({ length: items.length }, () => items.splice(random.int(items.length), 1)).flat();
}
