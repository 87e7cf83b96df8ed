import { describe, expect, it } from 'vitest';
import { VaultClient } from '../../../../src/client.ts';
import { bootstrapCluster } from '../../../../src/lifecycle/index.ts';
import { startFakes } from '../../../contract/fake-target.ts';
import { planEachStep } from './planned-life.ts';
import { runningServers } from './servers.ts';

it.each(['openbao-2.7', 'vault-1.21'] as const)(
  'a dry run of bootstrapCluster predicts the changes of each step on %s',
  async line => {
    await planEachStep(startFakes(line, { nodes: 3 }), line.startsWith('vault'));
  },
);

it.each([
  [{ planOnly: true }, {}, 'plan.planOnly: is not an option'],
  [{ planOnly: true }, { planOnly: false }, 'plan.planOnly: is not an option'],
  [{ dryRun: true }, {}, 'plan.dryRun: is not an option'],
  [{}, { dryRun: true }, 'dryRun: is not an option'],
  [{}, { planOnly: 'true' }, 'must be true or false'],
])(
  'bootstrapCluster rejects a misplaced, misnamed or non-boolean planOnly before any request (plan %j, options %j)',
  async (more, options, message) => {
    const vault = new VaultClient({
      address: 'https://vault.example',
      transport: () => expect.unreachable(),
    });
    const plan = { init: { secret_shares: 1, secret_threshold: 1 }, onKeys() {}, ...more };
    await expect(bootstrapCluster([{ id: 'a', vault }], plan, options as never)).rejects.toThrow(message);
  },
);

describe('a dry run of bootstrapCluster whose plan changes the policy of its own token', () => {
  const grant = (...capabilities: string[]): string =>
    `path "*" { capabilities = ${JSON.stringify(capabilities)} }`;
  const [writer, reader] = [grant('read', 'list', 'update', 'sudo'), grant('read', 'list', 'sudo')];
  const defaultPolicy = { path: '/v1/sys/policies/acl/default' };

  /** The dry run's login has the policy `own`. The plan takes its writes away, and grants them to another policy. */
  async function withLogin(own: string) {
    const { fake, run, root } = runningServers();
    await root.sys.policies.write('app', reader);
    await root.sys.policies.write('own', own);
    const { client_token: token } = await root.auth.token.create({ policies: ['own'] });
    const policies = { app: writer, own: grant('read') };
    return {
      fake,
      dryRun: async () => (await run({ policies }, { token, planOnly: true })).nextSteps.join(),
    };
  }

  it('warns that the token will lose the permission to write policies, even if the plan grants it to an unrelated policy', async () => {
    expect(await (await withLogin(writer)).dryRun()).toContain('could not undo the run');
  });

  it('does not warn of losing the permission to write policies if the token never had it', async () => {
    expect(await (await withLogin(reader)).dryRun()).not.toContain('could not undo the run');
  });

  it('throws, instead of skipping the lockout check, if reading a policy fails with an error other than 403', async () => {
    const { fake, dryRun } = await withLogin(writer);
    fake.faults.on(defaultPolicy).respond(400, { errors: ['failed'] });
    await expect(dryRun()).rejects.toThrow('failed');
  });
});
