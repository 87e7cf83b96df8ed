import { expect, it } from 'vitest';
import { responseOf } from '../../../support/response-of.ts';
import { type OldFake, oldFake, type Shape } from './old-fake.ts';

const rule = (path: string, capability = 'update'): string =>
  `path "${path}" { capabilities = ["${capability}"] }\n`;
const secretId = 'auth/apps/role/OrderService/secret-id';

async function withMounts(shape?: Shape): Promise<OldFake> {
  const old = await oldFake(shape);
  const types = { apps: 'approle', users: 'userpass', 'eu/Pods': 'kubernetes', certs: 'cert', sso: 'jwt' };
  for (const [path, type] of Object.entries(types)) await old.root.sys.auth.enable(path, { type });
  return old;
}

async function warningOf(old: OldFake, to = old.plan.to): Promise<string | undefined> {
  const { nextSteps } = await old.upgrade({ to }, { planOnly: true });
  return nextSteps.find(step => step.includes('lower case'));
}

it('a dry run names each policy and rule that stops matching, and no other', async () => {
  const old = await withMounts();
  const stopping = [
    secretId,
    'auth/apps/role/Order*',
    'auth/+/role/Billing/*',
    'auth/users/users/Ada',
    'auth/eu/Pods/role/Web',
    'auth/certs/certs/Web',
    'sys/policies/acl/teams/A',
  ];
  const kept = [
    'auth/apps/role/orders/secret-id',
    'auth/users/users/Ada/password',
    'auth/eu/Pods/role/web',
    'auth/sso/role/Web',
    'auth/token/roles/Web',
    'auth/unmounted/role/Web/secret-id',
    'secret/data/role/Web',
    'auth/apps/role/{{identity.entity.metadata.roleName}}',
  ];
  const paths = [...stopping, ...kept];
  for (const [at, path] of paths.entries()) await old.root.sys.policies.write(`p${at}`, rule(path));
  const warning = String(await warningOf(old));
  expect(paths.filter((path, at) => warning.includes(`${path} in policy p${at}`))).toEqual(stopping);
});

it.each([
  ['only its own spelling', rule(secretId), true],
  ['a deny rule', rule('auth/apps/role/*') + rule(secretId, 'deny'), true],
  ['both spellings', rule(secretId) + rule(secretId.toLowerCase()), false],
  ['fewer capabilities in lower case', rule(secretId) + rule(secretId.toLowerCase(), 'read'), true],
  ['a wildcard that allows the same', rule(secretId) + rule('auth/apps/role/+/secret-id'), false],
])(
  'a dry run warns of a policy with %s exactly if the upgrade changes its effect',
  async (_, policy, changes) => {
    const old = await withMounts();
    await old.root.write('auth/apps/role/orderservice', {});
    await old.root.sys.policies.write('pipeline', policy);
    const { client_token } = await old.root.auth.token.create({ policies: ['pipeline'] });
    const deploy = (): Promise<boolean> =>
      old.root
        .withToken(client_token)
        .write(secretId)
        .then(Boolean, () => false);
    const [isWarned, before] = [(await warningOf(old)) !== undefined, await deploy()];
    if (changes) await expect(old.upgrade({}, { pauseMs: 0 })).rejects.toThrow('"allowAccessChanges"');
    await old.upgrade({ allowAccessChanges: changes }, { pauseMs: 0 });
    expect([isWarned, (await deploy()) !== before]).toEqual([changes, changes]);
  },
);

it.each([
  ['openbao', '2.6.4', false],
  ['openbao', '2.6.5', true],
  ['openbao', '2.7.1', false],
  ['vault', '2.0.1', false],
  ['vault', '2.1.2', true],
] as const)("an upgrade of %s to %s warns of an AppRole's rule: %s", async (product, to, expected) => {
  const old = await withMounts({ product });
  await old.root.sys.policies.write('pipeline', rule(secretId));
  expect((await warningOf(old, to)) !== undefined).toBe(expected);
});

it('a dry run names a deny rule that restricts another policy, until it has both spellings', async () => {
  const old = await withMounts();
  await old.root.sys.policies.write('pipeline', rule('auth/apps/role/*'));
  await old.root.sys.policies.write('guard', rule(secretId, 'deny'));
  expect(await warningOf(old)).toContain(`${secretId} in policy guard`);
  await old.root.sys.policies.write('guard', rule(secretId, 'deny') + rule(secretId.toLowerCase(), 'deny'));
  expect(await warningOf(old)).toBeUndefined();
});

it('a dry run names a policy with capitals that exceeds the limits of the parser', async () => {
  const old = await withMounts();
  await old.root.sys.policies.write('long', rule('a'.repeat(2000)) + rule(secretId, 'deny'));
  expect(await warningOf(old)).toContain('any in policy long (which could not be checked)');
});

it('a dry run names the rules for a namespace, in its own policies and in those of its parent', async () => {
  const old = await oldFake();
  await old.root.write('sys/namespaces/team');
  const team = old.root.withNamespace('team');
  await team.sys.auth.enable('apps', { type: 'approle' });
  await team.sys.policies.write('own', rule(secretId));
  await old.root.sys.policies.write('parent', rule(`team/${secretId}`));
  await old.root.sys.policies.write('unmounted', rule(secretId));
  expect((await warningOf(old))?.match(/in policy [\w/]+/g)).toEqual([
    'in policy parent',
    'in policy team/own',
  ]);
});

it('a dry run names an entity whose name a template inserts with a capital', async () => {
  const old = await withMounts();
  for (const name of ['Eve', 'ada']) await old.root.write('identity/entity', { name });
  await old.root.sys.policies.write('kv', rule('secret/data/{{identity.entity.name}}'));
  expect(await warningOf(old)).toBeUndefined();
  await old.root.sys.policies.write('self', rule('auth/users/users/{{identity.entity.name}}'));
  expect((await warningOf(old))?.match(/entity "\w+"/g)).toEqual(['entity "Eve"']);
  await old.root.sys.policies.write('other', rule('auth/apps/role/{{identity.entity.name}}/*', 'deny'));
  expect((await warningOf(old))?.match(/in policy \w+/g)).toEqual(['in policy other', 'in policy self']);
});

it.each([
  ['sys/policies/acl', true],
  ['identity/', false],
])('a dry run that may not read %s gives the general note: %s', async (denied, expected) => {
  const old = await oldFake();
  const vault = old.connect(async request =>
    request.path.includes(denied)
      ? responseOf(403, '{"errors":["permission denied"]}')
      : await old.fake.transport(request),
  );
  const { unchecked } = await old.upgrade({}, { planOnly: true }, vault);
  expect(unchecked.join().includes('lower case')).toBe(expected);
});
