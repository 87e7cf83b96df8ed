import { expect, it } from 'vitest';
import { VaultClient } from '../../../../src/client.ts';
import { bootstrapCluster } from '../../../../src/lifecycle/index.ts';
import { startFakes } from '../../../contract/fake-target.ts';
import { planEachStep } from './planned-life.ts';

it.each(['openbao-2.7', 'vault-1.21'] as const)(
  'a dry run predicts the changes of each bootstrap step on %s',
  async line => {
    await planEachStep(startFakes(line, { nodes: 3 }), line.startsWith('vault'));
  },
);

it.each([
  [{ planOnly: true }, {}, 'plan.planOnly: has no effect'],
  [{ planOnly: true }, { planOnly: false }, 'plan.planOnly: has no effect'],
  [{ dryRun: true }, {}, 'is called "planOnly"'],
  [{}, { dryRun: true }, 'is called "planOnly"'],
  [{}, { planOnly: 'true' }, 'must be true or false'],
])(
  'a plan with %j and the options %j are rejected before anything is sent',
  async (more, options, message) => {
    const vault = new VaultClient({
      address: 'https://vault.example',
      transport: () => expect.unreachable(),
    });
    const plan = { init: { secret_shares: 1, secret_threshold: 1 }, onKeys() {}, ...more };
    await expect(bootstrapCluster([{ id: 'a', vault }], plan, options as never)).rejects.toThrow(message);
  },
);
