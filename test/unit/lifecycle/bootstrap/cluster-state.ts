import type { VaultClient } from '../../../../src/client.ts';
import { durationMs } from '../../../../src/core/duration.ts';

export type State = Record<string, Record<string, unknown>>;

/** Everything that a plan can change, by `kind name`. It shares no code with the bootstrap, whose report it checks. */
export async function stateOf(root: VaultClient): Promise<State> {
  const state: State = {};
  const put = (key: string, found: object = {}): void => {
    state[key] = Object.fromEntries(
      Object.entries(found).map(([name, value]) => [name, meaningOf(name, value)]),
    );
  };
  const flat = (options: object | null) =>
    Object.fromEntries(Object.entries(options ?? {}).map(([name, value]) => [`options.${name}`, value]));
  put('autopilot ', await root.raft.autopilot.configuration());
  for (const [path, { options, ...device }] of Object.entries(await root.sys.audit.list()))
    put(`audit ${path}`, { ...device, ...flat(options) });
  for (const [path, { options, config, ...mount }] of Object.entries(await root.sys.mounts.list()))
    put(`mount ${path}`, { ...notListed, ...mount, ...config, ...flat(options) });
  for (const name of await root.sys.policies.list())
    put(`policy ${name}`, {
      policy: (await root.sys.policies.read(name)).policy.replaceAll('\r', '').trim(),
    });
  for (const [path, method] of Object.entries(await root.sys.auth.list())) {
    put(`auth ${path}`, method);
    const approle = root.auth.approle(path);
    for (const role of method.type === 'approle' ? await approle.listRoles() : []) {
      put(`role ${path}${role}`, await approle.readRole(role));
      const accessors = await approle.listSecretIdAccessors(role);
      if (accessors.length > 0) put(`secret-id ${path}${role}`, { accessors });
    }
  }
  return state;
}

/** Servers leave these out while they are not set. */
const notListed = {
  listing_visibility: 'hidden',
  audit_non_hmac_request_keys: [],
  audit_non_hmac_response_keys: [],
  passthrough_request_headers: [],
  allowed_response_headers: [],
};

function meaningOf(name: string, value: unknown): unknown {
  if (/_threshold$|_time$/.test(name)) return durationMs(value as string) / 1000;
  if (value !== null && !Array.isArray(value)) return value;
  const items: string[] = value ?? [];
  return [...new Set(name === 'token_policies' ? items.map(item => item.toLowerCase()) : items)].sort();
}
