import { builtinPolicy } from '../policy/index.ts';
import type { ServerCore } from './server-core.ts';

/** Adds the mounts and policies that came with the server's version. The `default` policy stays as it is. */
export function setUpBuiltIns({ facts, mounts, policies }: ServerCore): void {
  const wrapping = policies.get('response-wrapping');
  const text = builtinPolicy('response-wrapping', facts);
  if (wrapping && wrapping.text !== text) policies.put('response-wrapping', { ...wrapping, text });
  if (facts.flavor !== 'vault-2.0') return;
  if (!mounts.at('agent-registry/'))
    mounts.add({ path: 'agent-registry/', type: 'agent_registry', description: 'agent registry' });
}
