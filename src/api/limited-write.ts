import { createLimitedToken } from '../auth/limited-token.ts';
import { allOlderNames, withoutOlderNames } from '../auth/older-names.ts';
import { checkPrincipals, checkWrappedPrincipals } from '../auth/ssh-principals.ts';
import { propertiesOf } from '../core/properties-of.ts';
import { readIfAllowed } from '../http/ignore-failure.ts';
import {
  checkLimits,
  secretIdLimits,
  sshLimits,
  withRoleLimits,
  withTokenLimits,
} from '../http/request/check-limits.ts';
import type { CallOptions, Requester } from '../routes.ts';

/** A path may begin with a namespace, and a mount's name can have several segments. */
const tokenPath = /^((?:.+\/)?auth\/token)\/create(?:(-orphan)|\/(.+))?$/;
const secretIdPath = /(?:^|\/)auth\/.+\/role\/[^/]+\/(?:custom-)?secret-id$/;
const rolePath = /(?:^|\/)auth\/.+\/(?:(?:roles?|users|certs)\/[^/]+|config)$/;
const signPath = /^(.+)\/(?:sign|issue)\/([^/]+)$/;

/** Sends a write to any path, with the checks that the typed methods apply to tokens, roles and SSH certificates. */
export async function sendLimitedWrite(
  vault: Requester,
  path: string,
  fields: object,
  options: CallOptions & { readonly where: string; readonly wrapTtl?: unknown },
  send: (fields: object) => Promise<unknown>,
): Promise<unknown> {
  // A secret of KV version 1 may have any path and any fields. Its mount is looked up only if a check would interfere.
  const checked = async (check: () => object | Promise<object>): Promise<object> => {
    const result = Promise.resolve().then(check);
    if ((await result.catch(() => undefined)) === fields) return fields;
    return !path.startsWith('auth/') && (await isSecret(vault, path, options)) ? fields : await result;
  };
  const [, store, orphan, role] = tokenPath.exec(path) ?? [];
  if (store !== undefined) {
    const body = withTokenLimits(fields, role);
    const how = { ...options, store, role, orphan: orphan !== undefined };
    return await createLimitedToken(vault, body, how, () => send(body));
  }
  if (secretIdPath.test(path)) return await send(await checked(() => withRoleLimits(secretIdLimits, fields)));
  if (rolePath.test(path)) {
    const read = (): ReturnType<typeof readIfAllowed> =>
      readIfAllowed(vault, { route: 'GET /{+path}', params: { path } }, options);
    return await send(await checked(() => withoutOlderNames(fields, allOlderNames, read)));
  }
  const [, mount, signer] = signPath.exec(path) ?? [];
  if (mount === undefined) return await send(fields);
  await checked(() => {
    // No other engine has these fields.
    if ('public_key' in fields || 'valid_principals' in fields) checkLimits(sshLimits, fields);
    return fields;
  });
  const signerPath = `${mount}/roles/${signer}`;
  if (options.wrapTtl !== undefined)
    await checkWrappedPrincipals(vault, propertiesOf(fields), signerPath, options);
  const response = await send(fields);
  const { signed_key } = propertiesOf(propertiesOf(response).data);
  await checkPrincipals(vault, signed_key, signerPath, options);
  return response;
}

async function isSecret(vault: Requester, path: string, options: CallOptions): Promise<boolean> {
  const call = { route: 'GET /sys/internal/ui/mounts/{+path}', params: { path } };
  const mount = await readIfAllowed(vault, call, options);
  return ['kv', 'generic', 'cubbyhole'].includes(String(mount?.['type']));
}
