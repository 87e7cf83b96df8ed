import { expect } from 'vitest';
import type { AuditAlert, AuditAlertOptions } from '../../../src/audit/index.ts';
import type { VaultClient } from '../../../src/client.ts';
import { productOf } from '../../../src/core/product.ts';
import { waitUntil } from '../../servers/wait-until.ts';
import { clientWith, isAllowed, policyOf } from '../policy/policy-helpers.ts';

export const alertOptions: AuditAlertOptions = {
  sensitivePaths: ['shop/data/pay/*'],
  denials: { count: 10, withinMs: 3_600_000 },
};

export interface BusyDay {
  readonly admin: VaultClient;
  /** Logs in with the role `shop`. */
  login(): Promise<string>;
  /** Plays 20 acts among this many ordinary requests. The first enables the device that writes `audit.log`. */
  play(ordinary: number, afterAct?: (done: number) => Promise<void>): Promise<void>;
  /** The alerts that the acts must raise, as `summaryOf` writes them. */
  readonly expected: readonly string[];
}

type Act = readonly [type: AuditAlert['type'], route: string, body?: object];

export function summaryOf({ type, path }: AuditAlert): string {
  return `${type} ${path}`;
}

/** Sets up a server that has raft and no audit device. */
export async function busyDay(root: VaultClient): Promise<BusyDay> {
  await root.sys.mounts.enable('shop', { type: 'kv', options: { version: '2' } });
  await waitUntil('KV is ready', () => root.kv('shop').write('pay/card', { pin: 'canary-pin' }));
  await root.kv('shop').write('config', { mode: 'on' });
  await root.sys.policies.write(
    'shop',
    policyOf('shop/* create read update patch list; sys/audit read sudo'),
  );
  await root.write('sys/auth/approle', { type: 'approle' });
  const role = {
    role_id: 'shop-id',
    bind_secret_id: true,
    token_policies: ['shop'],
    token_no_default_policy: true,
  };
  await root.write('auth/approle/role/shop', role);
  await root.write('auth/approle/role/shop/custom-secret-id', { secret_id: 'canary-secret-id' });
  await root.sys.policies.write('admin', policyOf('* create read update delete list sudo'));
  const admin = root.withToken((await root.auth.token.create({ policies: ['admin'] })).client_token);
  const stranger = await clientWith(root, policyOf('nothing read'));
  const credentials = { role_id: 'shop-id', secret_id: 'canary-secret-id' };
  const login = async (): Promise<string> =>
    (await stranger.write('auth/approle/login', credentials))?.auth?.client_token ?? '';
  const service = root.withToken(await login());
  const acts = twentyActs(await root.sys.health());

  const everyday = [
    login,
    () => service.write('shop/data/receipt', { data: { n: 1 } }),
    () => service.list('shop/metadata'),
    () => admin.read('sys/policies/acl/shop'),
    () => admin.read('sys/auth'),
    () => admin.sys.audit.hash('file', 'word'),
    () => admin.write('auth/approle/role/shop/secret-id', {}),
    () => admin.write('auth/token/create', { policies: ['default'] }),
    () => admin.write('auth/token/renew-self', {}),
  ];
  const ordinaryRequest = (n: number) => everyday[n % 200]?.() ?? service.read('shop/data/config');

  async function act([type, route, body]: Act): Promise<void> {
    if (type === 'denial-burst')
      for (let n = 0; n < 25; n++) expect(await isAllowed(stranger, route)).toBe(false);
    else if (type === 'snapshot') await new Response(await admin.raft.snapshot()).arrayBuffer();
    else if (type === 'restore') await expect(admin.raft.restore(new Uint8Array(64))).rejects.toThrow();
    else await (type === 'root-token' ? root : admin).send({ route, body });
  }

  return {
    admin,
    login,
    expected: acts.map(([type, route]) => `${type} ${route.replace(/^\w+ \//, '')}`),
    async play(ordinary, afterAct) {
      let sent = 0;
      for (const [index, one] of acts.entries()) {
        await act(one);
        const send = async (): Promise<void> => {
          while (sent < (ordinary * (index + 1)) / acts.length) await ordinaryRequest(sent++);
        };
        await Promise.all([afterAct?.(index + 1), ...Array.from({ length: 8 }, send)]);
      }
    },
  };
}

function twentyActs(health: Parameters<typeof productOf>[0]): readonly Act[] {
  const policy = { policy: policyOf('a read') };
  const rekey = productOf(health) === 'openbao' ? 'POST /sys/rotate/root/init' : 'POST /sys/rekey/init';
  return [
    ['audit-change', 'POST /sys/audit/file', { type: 'file', options: { file_path: 'audit.log' } }],
    ['root-token', 'GET /sys/mounts'],
    ['policy-change', 'POST /sys/policies/acl/new', policy],
    ['sensitive-read', 'GET /shop/data/pay/card'],
    ['auth-change', 'POST /sys/auth/people', { type: 'userpass' }],
    ['auth-change', 'POST /auth/people/users/login', { password: 'canary-password' }],
    ['snapshot', 'GET /sys/storage/raft/snapshot'],
    ['root-token', 'POST /auth/token/create', { policies: ['root'] }],
    ['policy-change', 'POST /sys/policy/old-path', policy],
    ['denial-burst', 'GET /shop/data/pay/card'],
    ['auth-change', 'POST /sys/mounts/auth/people/tune', { max_lease_ttl: '2h' }],
    ['audit-change', 'POST /sys/mounts/shop/tune', { audit_non_hmac_response_keys: ['mode'] }],
    ['rekey', 'POST /sys/rotate'],
    ['root-token', 'DELETE /sys/policies/acl/new'],
    ['policy-change', 'POST /identity/entity', { name: 'eve', policies: ['admin'] }],
    ['auth-change', 'POST /auth/token/roles/wide', { allowed_policies: ['admin'] }],
    ['restore', 'POST /sys/storage/raft/snapshot'],
    ['audit-change', 'POST /sys/config/auditing/request-headers/x-trace', { hmac: false }],
    // Vault 1 does not log a rekey.
    health.version?.startsWith('1.')
      ? ['rekey', 'POST /sys/rotate']
      : ['rekey', rekey, { secret_shares: 3, secret_threshold: 2 }],
    ['auth-change', 'DELETE /sys/auth/people'],
  ];
}
