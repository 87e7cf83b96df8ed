import type { RawResponse } from '../raw-client.ts';
import { type Scene, sources } from './scene.ts';
import { issuers, type Kind } from './tokens.ts';

/** What has become of a token and of its dependents: `ok`, a TTL in hours, or an error. */
export interface Cells {
  readonly token: string;
  /** The sources whose permissions it has. */
  readonly permissions: string;
  readonly renewal: string;
  readonly child: string;
  readonly cubbyhole: string;
  readonly lease: string;
  readonly databaseUser: 'exists' | 'dropped';
  /** An administrator requests twelve more hours. */
  readonly leaseRenewal: string;
  readonly newLease: string;
  /** A login with a secret ID that the token has created. */
  readonly secretId: string;
  readonly wrappedData: string;
  readonly wrappedLease: string;
  readonly wrappedSecretId: string;
}

/** A token that has created one of each dependent. */
export interface Holder {
  readonly kind: Kind;
  readonly token: string;
  /** The dependents that this token can have. */
  readonly columns: readonly (keyof Cells)[];
  /** Whether the token and its lease are revoked, which servers do in the background. It spends no use. */
  isRevoked(): Promise<boolean>;
  /** Call it once, because it renews and unwraps. */
  observe(): Promise<Partial<Cells>>;
}

export interface HolderOptions {
  readonly tokenTtl?: string;
  /** A dependent that the token does not create. */
  readonly without?: 'wrappedData';
}

/** Whether a kind of token can have this dependent. */
function canOccur(kind: Kind, column: keyof Cells): boolean {
  if (kind.startsWith('batch')) return !['child', 'cubbyhole', 'renewal'].includes(column);
  return kind !== 'use-limited child' || column !== 'child';
}

export async function createHolder(
  scene: Scene,
  kind: Kind,
  { tokenTtl = '8h', without }: HolderOptions,
): Promise<Holder> {
  const { admin, mounts, name, roleId, testbed } = scene;
  const token = (await issuers[kind](scene, tokenTtl)).auth.client_token;
  const own = admin.as(token);
  const child = canOccur(kind, 'child') ? await own.write('auth/token/create', { ttl: '8h' }) : undefined;
  if (canOccur(kind, 'cubbyhole')) await own.write('cubbyhole/note', { a: 'b' });
  const { lease_id, data: user } = await own.read(`${mounts.database}/creds/app`);
  await own.write('sys/leases/renew', { lease_id, increment: '4h' });
  const { secret_id } = (await own.write(`${mounts.approle}/role/app/secret-id`)).data;
  const wrappedData =
    without === 'wrappedData' ? undefined : await own.wrapping().write('sys/wrapping/wrap', { a: 'b' });
  const wrappedLease = await own.wrapping().read(`${mounts.database}/creds/app`);
  const wrappedSecretId = await own.wrapping().write(`${mounts.approle}/role/app/secret-id`);

  const cell = async (
    request: Promise<RawResponse>,
    ttlOf?: (response: RawResponse) => unknown,
  ): Promise<string> => {
    const response = await request;
    // The products word a denial differently, which the fact `deadToken` covers.
    if (response.status === 403) return '403';
    return response.error?.replaceAll(name, 'NAME') ?? (ttlOf ? hours(ttlOf(response)) : 'ok');
  };
  const lookUp = (id = '') =>
    cell(admin.as(id).attempt('GET', 'auth/token/lookup-self'), ({ data }) => data['ttl']);
  const unwrap = (response?: RawResponse) =>
    cell(admin.as(response?.wrap_info.token ?? '').attempt('POST', 'sys/wrapping/unwrap'));
  const lookUpLease = () => admin.attempt('POST', 'sys/leases/lookup', { lease_id });
  const hasUser = () => testbed.users.has(String(user['username']));
  const probes: Record<keyof Cells, () => Promise<string>> = {
    token: () => lookUp(token),
    async permissions() {
      const granted: string[] = [];
      for (const source of sources)
        if ((await own.attempt('GET', `sys/policies/acl/${name}-${source}`)).status === 200)
          granted.push(source);
      return granted.join(' ');
    },
    renewal: () => cell(own.attempt('POST', 'auth/token/renew-self'), ({ auth }) => auth.lease_duration),
    child: () => lookUp(child?.auth.client_token),
    cubbyhole: () => cell(own.attempt('GET', 'cubbyhole/note')),
    lease: () => cell(lookUpLease(), ({ data }) => data['ttl']),
    databaseUser: async () => (hasUser() ? 'exists' : 'dropped'),
    leaseRenewal: () =>
      cell(
        admin.attempt('POST', 'sys/leases/renew', { lease_id, increment: '12h' }),
        response => response.lease_duration,
      ),
    newLease: () =>
      cell(own.attempt('GET', `${mounts.database}/creds/app`), response => response.lease_duration),
    wrappedData: () => unwrap(wrappedData),
    wrappedLease: () => unwrap(wrappedLease),
    wrappedSecretId: () => unwrap(wrappedSecretId),
    secretId: () =>
      cell(admin.as('').attempt('POST', `${mounts.approle}/login`, { role_id: roleId, secret_id })),
  };
  const columns = (Object.keys(probes) as (keyof Cells)[]).filter(
    column => column !== without && canOccur(kind, column),
  );
  return {
    kind,
    token,
    columns,
    isRevoked: async () =>
      !hasUser() &&
      (await lookUpLease()).status !== 200 &&
      (await admin.attempt('POST', 'auth/token/lookup', { token })).status !== 200,
    async observe() {
      const cells: Record<string, string> = {};
      for (const column of columns) cells[column] = await probes[column]();
      return cells;
    },
  };
}

/** Rounds so coarsely that the speed of the machine does not matter. */
export function hours(seconds: unknown): string {
  return `${Math.round(Number(seconds) / 3600)}h`;
}
