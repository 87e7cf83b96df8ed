/** `VAULT_LIFECYCLE_TRIALS` sets how many random combinations of losses follow the single ones. */
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { VaultClient } from '../../../../src/client.ts';
import { allChecks } from '../../../../src/lifecycle/survey/audit-cluster.ts';
import { checkAuditOptions } from '../../../../src/lifecycle/survey/audit-options.ts';
import { runCheck } from '../../../../src/lifecycle/survey/check.ts';
import {
  type AuditOptions,
  type ClusterSurvey,
  surveyCluster,
} from '../../../../src/lifecycle/survey/index.ts';
import { Verdict } from '../../../../src/lifecycle/survey/verdict.ts';
import { onFake, withoutPauses } from './on-fake.ts';
import { faultsIn, makeSound } from './planted-faults.ts';

/** A node that the client lacks, or requests that are denied: all to a node, or those for a path. */
type Loss = { readonly leftOut?: string; readonly node?: string; readonly path?: string };

it('auditCluster never turns a fail into a pass when the survey sees fewer nodes, namespaces or paths', async () => {
  const { cluster, vault, token } = onFake();
  await fill(vault);
  const surveyWith = async (losses: readonly Loss[]): Promise<ClusterSurvey> => {
    const nodes = vault.nodes.filter(address => losses.every(({ leftOut }) => leftOut !== address));
    fc.pre(nodes.length > 0);
    cluster.faults.clear();
    // 403 is the correct response to a request without a token, so these must fail in another way.
    for (const { leftOut, ...match } of losses)
      if (!leftOut)
        cluster.faults
          .on(match)
          .respond(/rekey|metrics/.test(match.path ?? '') ? 502 : 403, { errors: ['permission denied'] });
    // The fake has no rate limits and no MFA in namespaces.
    cluster.faults.on({ path: /login-enforcement/ }).respond(404, { errors: [] });
    cluster.faults.on({ path: 'sys/quotas/*' }).respond(200, { data: { keys: ['all'], path: '' } });
    const client = new VaultClient({
      address: nodes[0] as string,
      nodes,
      token,
      transport: cluster.transport,
      clock: withoutPauses(cluster.clock.forClient),
    });
    return makeSound(await surveyCluster(client, { timeoutMs: 60_000, lookUpTokens: true }));
  };
  cluster.requests.clear();
  const complete = await surveyWith([]);
  const paths = new Set([...cluster.requests.match({}).map(({ path }) => path), 'shop/*', 'shop/eu/*']);
  const losses: Loss[] = [
    ...cluster.nodes.flatMap(({ id, url }) => [{ leftOut: url }, { node: id }]),
    ...Array.from(paths, path => ({ path })),
  ];

  const options = {
    expectedMembers: cluster.nodes.map(({ id }) => id),
    backups: {
      backups: [
        {
          clusterId: complete.clusterId,
          takenAt: complete.at,
          mark: complete.settings.value?.keyMark?.value,
        },
      ],
    },
    lastDrillAt: complete.at,
  } as unknown as AuditOptions;
  const limits = checkAuditOptions(options, []);
  const checks = allChecks().filter(({ id }) => !/^(?:OUT-.|VER-2)$/.test(id)); // these never fail
  const idsThat = (result: string, of: ClusterSurvey, { planted = true } = {}): string[] => {
    const text = JSON.stringify(of);
    return checks.flatMap(check => {
      const [survey, verdict] = [JSON.parse(text), new Verdict()];
      if (planted) faultsIn(survey, complete.nodes[2]?.address as string)[check.id]?.();
      runCheck(check, {
        survey,
        options,
        limits,
        verdict,
        cache: { blocks: new Map(), privileges: new Map() },
      });
      return verdict.toFinding(check, 'bao').result === result ? check.id : [];
    });
  };
  expect(idsThat('pass', complete, { planted: false })).toEqual(checks.map(({ id }) => id));
  expect(idsThat('fail', complete)).toEqual(checks.map(({ id }) => id));

  await fc.assert(
    fc.property(fc.subarray(losses, { minLength: 1, maxLength: 6 }), async lost => {
      expect(idsThat('pass', await surveyWith(lost))).toEqual([]);
    }),
    {
      examples: losses.map((loss): [Loss[]] => [[loss]]),
      numRuns: losses.length + Number(process.env['VAULT_LIFECYCLE_TRIALS'] ?? 20),
    },
  );
});

async function fill(root: VaultClient): Promise<void> {
  await root.write('sys/namespaces/shop');
  await root.write('shop/sys/namespaces/eu');
  const tokens = { token_max_ttl: '1h', token_policies: 'App' };
  for (const [path, body] of Object.entries({
    'sys/policies/acl/app': { policy: 'path "kv/data/app" { capabilities = ["read"] }' },
    'sys/mounts/kv': { type: 'kv-v2' },
    'sys/auth/approle': { type: 'approle' },
    'sys/auth/jwt': { type: 'jwt' },
    'auth/approle/role/a': { ...tokens, secret_id_ttl: '1h', secret_id_num_uses: 1 },
    'auth/approle/role/a/secret-id': {},
    'auth/jwt/role/a': { ...tokens, role_type: 'jwt', user_claim: 'sub', bound_subject: 'a' },
    'auth/token/roles/a': { allowed_policies_glob: 'a*' },
    'auth/token/create-orphan': { policies: ['app'], period: '1h' },
  }))
    await root.write(`shop/eu/${path}`, body);
}
