import { builtinPolicy, ceilingPolicy } from '../policy/index.ts';
import type { Facts } from '../wire/flavor.ts';
import { defaultMountConfig } from './mount-table.ts';
import type { ServerCore } from './server-core.ts';

/** Adds the mounts and policies that came with the server's version. The `default` policy stays as it is. */
export function setUpBuiltIns({ facts, mounts, policies, random }: ServerCore): void {
  const wrapping = policies.get('response-wrapping');
  const text = builtinPolicy('response-wrapping', facts);
  if (wrapping && wrapping.text !== text) policies.put('response-wrapping', { ...wrapping, text });
  if (!facts.vault2) return;
  if (!policies.exists('default-ceiling'))
    policies.put('default-ceiling', { text: ceilingPolicy, version: 1, cas_required: false, modified: '' });
  const identity = mounts.at('identity/');
  if (identity)
    mounts.put({ ...identity, config: { ...identity.config, allowed_response_headers: ['Location'] } });
  if (mounts.at(agentRegistry)) return;
  mounts.add({
    path: agentRegistry,
    type: 'agent_registry',
    accessor: `agent-registry_${random.hex(8)}`,
    description: 'agent registry',
    config: { ...defaultMountConfig(false), passthrough_request_headers: ['Authorization'] },
  });
}

const agentRegistry = 'agent-registry/';

/** Whether a path belongs to the mount that Vault 2 creates and protects. */
export function isAgentRegistry(path: string, { vault2 }: Facts): boolean {
  return vault2 && path.startsWith(agentRegistry);
}
