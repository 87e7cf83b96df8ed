import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished } from 'vitest';
import { VaultClient } from '../../../src/client.ts';
import { bootstrapCluster } from '../../../src/lifecycle/index.ts';
import { createDoomedFolder, removeDoomedFolder } from '../../servers/reaper.ts';
import { operatorIn } from './run-operator.ts';

/** Returns the first code block after a heading of a reference page. */
function shown(page: string, heading: string): string {
  const text = readFileSync(new URL(`../../../docs/reference/${page}`, import.meta.url), 'utf8');
  const code = text.split(`## ${heading}\n`)[1]?.match(/^```\w+\n(.*?)^```$/ms)?.[1];
  if (code === undefined) throw new Error(`${page} has no code block under "${heading}"`);
  return code;
}

const drift = `2 to change, 0 in conflict, 1 not in the plan.
~ policy app
    - path "secret/*" { capabilities = ["read"] }
    + path "secret/data/app/*" { capabilities = ["read"] }
~ role approle/app
    - token_ttl = 86400
    + token_ttl = 1200
? policy debug
`;

/** Runs `diff` with the plan and the policy of the manual. */
export async function checkDrift(id: string, address: string, token: string): Promise<void> {
  const root = new VaultClient({ address, token });
  const { n, t } = await root.sys.sealStatus();
  // `nodes` belongs to the plan file, and is no field of a bootstrap's plan.
  const { nodes: _, ...declared } = JSON.parse(shown('formats.md', 'The plan file of a drift check'));
  const nodes = { [id]: address };
  const plan = { ...declared, init: { secret_shares: n, secret_threshold: t } };
  plan.policies.drift = readFileSync(
    new URL('../../../examples/recipes/drift-policy.hcl', import.meta.url),
    'utf8',
  );
  const apply = () =>
    bootstrapCluster([{ id, vault: root }], { ...plan, onKeys() {}, deliver() {} }, { token });
  await apply();
  const folder = createDoomedFolder();
  onTestFinished(() => removeDoomedFolder(folder));
  const { client_token } = await root.auth.token.create({ policies: ['drift'] });
  const operator = operatorIn(folder, { token: client_token });
  const diff = (words: string, more = {}) => {
    writeFileSync(join(folder, 'plan.json'), `\uFEFF${JSON.stringify({ nodes, ...plan, ...more })}`);
    return operator.run(words);
  };

  writeFileSync(join(folder, 'wide.json'), JSON.stringify(plan), 'utf16le');
  expect((await operator.run('diff wide.json')).err).toContain('wide.json is not UTF-8; save it as UTF-8');
  await root.sys.policies.write('app', 'path "secret/*" { capabilities = ["read"] }');
  await root.sys.policies.write('debug', '# by hand');
  await root.auth.approle().writeRole('app', { token_ttl: '24h' });
  expect(await diff('diff plan.json')).toEqual({ code: 1, out: drift, err: '' });
  await apply();
  expect(await diff('diff plan.json')).toMatchObject({ code: 1 });
  expect(await diff('diff plan.json --allow-unplanned')).toMatchObject({ code: 0 });
  // The plan names the nodes, whatever the environment says.
  const env = { VAULT_ADDR: `${address}/elsewhere` };
  expect(await operator.run('diff plan.json --allow-unplanned', { env })).toMatchObject({ code: 0 });
  expect(await diff('diff plan.json', { mounts: { secret: { type: 'pki' } } })).toMatchObject({
    code: 2,
    out: expect.stringContaining('! mount secret/'),
  });

  const emergency = { emergencyLogin: true, revokeRootToken: false };
  await bootstrapCluster(
    [{ id, vault: root }],
    { ...plan, ...emergency, onKeys() {}, deliver() {} },
    { token },
  );
  const asRoot = () => {
    writeFileSync(join(folder, 'plan.json'), JSON.stringify({ nodes, ...plan, ...emergency }));
    return operator.run('diff plan.json --allow-unplanned', { env: { VAULT_TOKEN: token } });
  };
  const destroySecretIds = async (mount: string, role: string) => {
    for (const secret_id_accessor of await root.auth.approle(mount).listSecretIdAccessors(role))
      await root.write(`auth/${mount}/role/${role}/secret-id-accessor/destroy`, { secret_id_accessor });
  };
  await destroySecretIds('approle', 'app');
  expect(await asRoot()).toMatchObject({ code: 0 });
  await destroySecretIds('emergency', 'emergency');
  expect(await asRoot()).toMatchObject({
    code: 1,
    out: expect.stringContaining('+ secret-id emergency/emergency'),
  });

  expect(await diff('diff plan.json', { polices: {} })).toMatchObject({
    code: 3,
    err: expect.stringContaining('"polices"'),
  });
  expect(operator.printed()).not.toContain(client_token);
}
