import type { VaultClient } from '../../../src/client.ts';
import { unique } from '../../contract/shared.ts';

/** The HCL for a short form such as `a/* read list; a/b deny`, a block on each line. `%20` is a space. */
export function policyOf(blocks: string): string {
  const lines = blocks.split('; ').map(block => {
    const [path, ...capabilities] = block.split(' ').map(decodeURIComponent);
    return `path "${path}" { capabilities = ${JSON.stringify(capabilities)} }`;
  });
  return lines.join('\n');
}

/** A client whose token has this policy and no other. */
export async function clientWith(root: VaultClient, policy: string): Promise<VaultClient> {
  const name = unique('policy');
  await root.sys.policies.write(name, policy);
  const { client_token } = await root.auth.token.create({
    policies: [name],
    no_default_policy: true,
    ttl: '10m',
  });
  return root.withToken(client_token);
}

/** Returns whether the policies allow a request, regardless of how its endpoint then responds. */
export async function isAllowed(client: VaultClient, route: string, body?: object): Promise<boolean> {
  const { status } = await client.send({
    route,
    body,
    accept: status => [400, 403, 404, 405].includes(status),
  });
  return status !== 403;
}
