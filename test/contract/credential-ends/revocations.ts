/**
 * The public calls that end a credential which the caller names. `revokeSelf`, `revokeRootToken` and the `close` and
 * `revoke` of handles end their own, so they have no wrong target. Deleting a policy, group, alias, namespace, or
 * a role other than an AppRole changes settings, and its hover says that it also succeeds for an unknown one.
 */
import { identity, leases } from '../../../src/engines/index.ts';
import type { VaultClient } from '../../../src/index.ts';
import { rotateSecretId } from '../../../src/lifecycle/index.ts';
import * as issue from './credentials.ts';

/** How a caller learns of a difference. With `nothing`, the server gives no sign, and the call's hover says so. */
export type Told = 'an error' | 'a warning' | 'its result' | 'nothing';

export interface Revocation {
  readonly title: string;
  readonly told: Told;
  /** Whether a second call with the right target is quiet. */
  readonly isIdempotent: boolean;
  readonly needsPostgres: boolean;
  prepare(site: issue.Site): Promise<issue.Credential & Record<'wrong' | 'right', () => Promise<unknown>>>;
}

function rows<Issued extends issue.Credential>(
  call: string,
  create: (site: issue.Site) => Promise<Issued>,
  end: (root: VaultClient, target: string, issued: Issued) => Promise<unknown>,
  right: (issued: Issued) => string,
  wrong: Readonly<Record<string, readonly [Told, (issued: Issued) => string]>>,
  isIdempotent = true,
): Revocation[] {
  return Object.entries(wrong).map(([what, [told, target]]) => ({
    title: `${call} with ${what}`,
    told,
    isIdempotent,
    needsPostgres: Object.is(create, issue.databaseUser),
    async prepare(site) {
      const issued = await create(site);
      const ending = (pick: typeof right) => () => end(site.root, pick(issued), issued);
      return { works: issued.works, wrong: ending(target), right: ending(right) };
    },
  }));
}

const hash = () => `hmac-sha256:${'0'.repeat(64)}`;
const unknownToken = () => `s.${'a'.repeat(24)}`;
const app = () => 'app';
const anotherName = { 'another name': ['nothing', () => 'other'] } as const;
const anotherPrefix = { 'another prefix': ['nothing', () => 'other/creds'] } as const;
const prefix = ({ mount }: { mount: string }) => `${mount}/creds`;
const [kv1, kv2] = [issue.secret('kv'), issue.secret('kv-v2')];

export const revocations: readonly Revocation[] = [
  rows(
    'token.revoke',
    issue.token,
    (root, token) => root.auth.token.revoke(token),
    one => one.token,
    {
      'an unknown token': ['nothing', unknownToken],
      'its accessor': ['an error', one => one.accessor],
      'a hash': ['an error', hash],
      quotes: ['an error', () => `"${unknownToken()}"`],
      'a newline': ['an error', () => `${unknownToken()}\n`],
    },
  ),
  rows(
    'token.revokeAccessor',
    issue.token,
    (root, accessor) => root.auth.token.revokeAccessor(accessor),
    one => one.accessor,
    {
      'an unknown accessor': ['nothing', () => 'a'.repeat(24)],
      'its token': ['an error', one => one.token],
      'a hash': ['an error', hash],
      quotes: ['an error', one => `"${one.accessor}"`],
      'a newline': ['an error', one => `${one.accessor}\n`],
      "a secret ID's accessor": ['an error', () => crypto.randomUUID()],
    },
  ),
  rows(
    'token.revokeOrphan',
    issue.token,
    (root, token) => root.auth.token.revokeOrphan(token),
    one => one.token,
    {
      'its accessor': ['an error', one => one.accessor],
    },
    false,
  ),
  rows(
    'approle.destroySecretId',
    issue.secretId,
    (_, id, { api }) => api.destroySecretId('app', id),
    one => one.secret_id,
    {
      'its accessor': ['nothing', one => one.accessor],
      'a newline': ['an error', one => `${one.secret_id}\n`],
    },
  ),
  rows(
    'approle.destroySecretIdAccessor',
    issue.secretId,
    (_, id, { api }) => api.destroySecretIdAccessor('app', id),
    one => one.accessor,
    {
      'the secret ID': ['an error', one => one.secret_id],
    },
    false,
  ),
  rows('approle.deleteRole', issue.secretId, (_, name, { api }) => api.deleteRole(name), app, anotherName),
  rows(
    'rotateSecretId',
    issue.secretId,
    (root, secretId, { mount }) =>
      rotateSecretId(root, { mount, role: 'app', old: { secretId }, store: id => void id.reveal() }),
    one => one.secret_id,
    {
      'its accessor': ['its result', one => one.accessor],
      quotes: ['its result', one => `"${one.secret_id}"`],
    },
    false,
  ),
  rows(
    'rotateSecretId by accessor',
    issue.secretId,
    (root, accessor, { mount }) =>
      rotateSecretId(root, { mount, role: 'app', old: { accessor }, store: id => void id.reveal() }),
    one => one.accessor,
    {
      'the secret ID': ['its result', one => one.secret_id],
    },
    false,
  ),
  rows(
    'sys.auth.disable',
    issue.login,
    (root, path) => root.sys.auth.disable(path),
    one => one.mount,
    anotherName,
  ),
  rows(
    'entities.delete',
    issue.login,
    (root, id) => identity(root).entities.delete({ id }),
    one => one.entity_id,
    {
      'an unknown ID': ['nothing', () => crypto.randomUUID()],
    },
  ),
  rows(
    'sys.leases.revoke',
    issue.databaseUser,
    (root, id) => root.sys.leases.revoke(id),
    one => one.lease_id,
    {
      'an unknown lease': ['nothing', one => `${one.mount}/creds/app/other`],
    },
  ),
  rows(
    'sys.leases.revokePrefix',
    issue.databaseUser,
    (root, path) => root.sys.leases.revokePrefix(path),
    prefix,
    anotherPrefix,
  ),
  rows(
    'leases.revokeForce',
    issue.databaseUser,
    (root, path) => leases(root).revokeForce(path),
    prefix,
    anotherPrefix,
  ),
  rows(
    'sys.mounts.disable',
    issue.databaseUser,
    (root, path) => root.sys.mounts.disable(path),
    one => one.mount,
    anotherName,
  ),
  rows(
    'pki.revoke',
    issue.certificate,
    (_, serial_number, { api }) => api.revoke({ serial_number }),
    one => one.serial_number,
    {
      'an unknown serial number': ['an error', () => '39:dd'],
    },
  ),
  rows(
    'transit.keys.delete',
    issue.transitKey,
    (_, name, { keys }) => keys.delete(name),
    app,
    {
      'another name': ['an error', () => 'other'],
    },
    false,
  ),
  rows('kv.delete', kv2, (root, path, { mount }) => root.kv(mount).delete(path), app, anotherName),
  rows('kv.destroy', kv2, (root, path, { mount }) => root.kv(mount).destroy(path, [1]), app, anotherName),
  rows(
    'kv.deleteMetadata',
    kv2,
    (root, path, { mount }) => root.kv(mount).deleteMetadata(path),
    app,
    anotherName,
  ),
  rows('kv1.delete', kv1, (root, path, { mount }) => root.kv1(mount).delete(path), app, anotherName),
  rows('secrets.delete', kv2, (root, path, { mount }) => root.secrets(mount).delete(path), app, anotherName),
].flat();
