import type { VaultClient } from '../../src/client.ts';
import type { TransportRequest } from '../../src/http/transport.ts';
import type { SecretData } from '../../src/secrets/routes.ts';
import { sharedNode, unique } from './shared.ts';

/** Mounts a KV engine with these secrets on the shared node, and returns its path. */
export async function kvWith(
  version: number,
  secrets: Readonly<Record<string, SecretData>> = {},
): Promise<string> {
  const { root } = await sharedNode();
  const mount = unique('tree');
  await root.sys.mounts.enable(mount, { type: 'kv', options: { version: `${version}` } });
  await root.secrets(mount).list(); // waits until the engine is ready
  for (const [path, data] of Object.entries(secrets)) await root.secrets(mount).write(path, data);
  return mount;
}

/** Returns a client whose token has these capabilities, by path. */
export async function clientWithCapabilities(
  rules: Readonly<Record<string, readonly string[]>>,
): Promise<VaultClient> {
  const { root } = await sharedNode();
  const name = unique('may');
  const blocks = Object.entries(rules).map(
    ([path, capabilities]) => `path "${path}" { capabilities = ${JSON.stringify(capabilities)} }`,
  );
  await root.write(`sys/policies/acl/${name}`, { policy: blocks.join('\n') });
  return root.withToken((await root.write('auth/token/create', { policies: [name] })).auth?.client_token);
}

/** Returns a root client without retries that awaits `before` ahead of each request. */
export async function clientWithHook(before: (request: TransportRequest) => unknown): Promise<VaultClient> {
  const { connect, transport, rootToken, active } = await sharedNode();
  return connect({
    address: (await active()).address,
    token: rootToken,
    retry: { attempts: 1 },
    async transport(request) {
      await before(request);
      return await transport(request);
    },
  });
}
