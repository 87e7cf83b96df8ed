import { InvalidInputError } from '../../core/errors.ts';
import type { CallOptions, Requester } from '../../routes.ts';
import { AnyKv, type AnyKvSecret } from '../kv/any-kv.ts';
import { knownMount } from '../kv/known-versions.ts';
import { isStaticPath } from '../leases/static-response.ts';

/** The paths at which engines return credentials, with or without a lease. */
const credentialPaths = /\/(?:creds|sts|key|token)(?:\/|$)/;

/** The engine types and paths that are known to create a user or a key, so they are not read even once. */
const issuingPaths =
  /^(?:aws|azure|consul|database|kubernetes|(?:open)?ldap|nomad|rabbitmq) .*\/(?:creds|sts)\/[^/]+$|^gcp .*\/(?:key\/(?!token$)[^/]+|(?:roleset|static-account)\/[^/]+\/key)$/;

export interface SecretReader {
  /** Throws `INVALID_INPUT` if each read would create a lease. */
  read(): Promise<AnyKvSecret>;
  /** The field that only shows the passing of time: a static role's countdown, or when OpenBao computed a TOTP code. */
  clockField(): string | undefined;
}

/** Reads a watched path of any engine. The mount counts as KV until its version lookup has named another type. */
export function secretReader(vault: Requester, mount: string, path: string, call: CallOptions): SecretReader {
  // The server sees only the joined path, so the caller may have split it anywhere.
  const joined = `${mount}/${path}`.replace(/\/+/g, '/');
  const type = (): string => knownMount(vault, mount).type ?? 'kv';
  const isKv = (): boolean => /kv|^generic$|cubbyhole$/.test(type());
  let hasLease = false;

  function check(): void {
    if (!hasLease && (isStaticPath(joined) || !issuingPaths.test(`${type()} ${joined}`))) return;
    throw new InvalidInputError(
      'mount',
      `has the type ${type()}, so each poll of this path would create a lease; use new LeaseSet(session).issue(path) instead of watchSecret`,
    );
  }

  async function get(): Promise<AnyKvSecret> {
    if (isKv() || !credentialPaths.test(joined)) return await new AnyKv(vault, mount).get(path, call);
    const request = { ...call, params: { kv1: mount, path }, needs: ['data'] };
    const { data, lease_id } = await vault.request('GET /{+kv1}/{+path}', request);
    hasLease = Boolean(lease_id);
    return { data };
  }

  return {
    clockField() {
      if (type() === 'totp') return 'generated';
      return isStaticPath(joined) && !isKv() ? 'ttl' : undefined;
    },
    async read() {
      check();
      const secret = await get();
      check();
      return secret;
    },
  };
}
