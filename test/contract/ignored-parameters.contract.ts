// @module-tag heavy

import { expect, it } from 'vitest';
import { pki } from '../../src/engines/index.ts';
import { allowWarnings, captureWarnings } from '../support/process-warnings.ts';
import { kvWith } from './kv-fixtures.ts';
import { sharedNode, unique } from './shared.ts';

allowWarnings(/^token.createWrapped: the field "displayName"/);

const request = { policies: ['default'], ttl: '1m', displayName: 'ci' };

it('an ignored parameter causes one process warning for each route and name', async () => {
  const { token } = (await sharedNode()).root.auth;
  const warnings = captureWarnings();
  const withMetadata = { ...request, metadata: {} };
  for (const each of [request, request, withMetadata]) await token.create(each);
  await token.create(request, { orphan: true });
  expect(warnings.map(text => text.split(';')[0])).toEqual([
    'POST /auth/token/create: the server ignored the parameter "displayName"',
    'POST /auth/token/create: the server ignored the parameter "metadata"',
    'POST /auth/token/create-orphan: the server ignored the parameter "displayName"',
  ]);
});

it('an ignored "limit" causes a warning only if the caller passed it and the client does not apply it', async () => {
  const { root } = await sharedNode();
  const mount = await kvWith(2, { a: { x: '1' }, b: { x: '2' }, c: { x: '3' } });
  const warnings = captureWarnings();
  expect(await root.kv(mount).list('', { after: 'a', limit: 1 })).toEqual(['b']);
  await root.list(`${mount}/metadata`);
  await root.list('sys/policies/acl', { limit: 0 });
  await root.read('sys/policies/acl', { list: true });
  expect(warnings).toEqual([]);

  const { data } = await root.list(`${mount}/metadata`, { limit: 1 });
  expect(warnings).toEqual(data.keys.length === 1 ? [] : [expect.stringContaining('parameter "limit"')]);
});

it('a PKI role that is read and written back causes no warning', async () => {
  const { root } = await sharedNode();
  const mount = unique('pki');
  await root.sys.mounts.enable(mount, { type: 'pki' });
  const engine = pki(root, mount);
  await engine.writeRole('web', { ttl: '1h' });
  const warnings = captureWarnings();
  await engine.writeRole('web', await engine.readRole('web'));
  expect(warnings).toEqual([]);
});

it('unwrap does not warn of a parameter of the wrapped request', async () => {
  const { root } = await sharedNode();
  const { token } = await root.auth.token.createWrapped(request, { ttl: '1m' });
  const warnings = captureWarnings();
  expect((await root.sys.wrapping.unwrap(token)).warnings).toEqual([expect.stringContaining('displayName')]);
  expect(warnings).toEqual([]);
});
