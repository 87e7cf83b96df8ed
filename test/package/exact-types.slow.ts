import { cpSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import ts from 'typescript';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { root, writeFiles } from '../compat/releases.ts';

/** The merge applies to a whole program, so this one cannot be among the type tests of the repository. */
const program = `
import { Secret, type VaultClient } from '@org/vault-lifecycle';
import { api } from '@org/vault-lifecycle/api';
declare module '@org/vault-lifecycle/api' { interface TypeOptions { exact: true } }
export async function main(vault: VaultClient, maybe: { wrapTtl?: string }): Promise<string[]> {
  const entity = await api(vault, 'identity').write('entity', { name: 'ada' });
  // @ts-expect-error: a second write has no data
  entity.data.id;
  const { write, list } = api(vault, 'auth/approle');
  const [path, role] = ['role/{role_name}/secret-id', { role_name: 'app' }] as const;
  const wrapped = await write(path, role, { wrapTtl: 300 });
  // @ts-expect-error: the data is in the wrapping token
  wrapped.data.secret_id;
  // @ts-expect-error: it may be wrapped
  (await write(path, role, maybe)).data.secret_id;
  // @ts-expect-error: it may not be wrapped
  (await write(path, role, maybe)).wrap_info.token;
  // @ts-expect-error: an empty list is not wrapped
  (await list('role', {}, { wrapTtl: '5m' })).wrap_info.token;
  // @ts-expect-error: a misspelled option
  await write(path, role, { timeoutMs: 1, wrapTTL: '5m' });
  // @ts-expect-error: a misspelled field
  await write(path, { role_name: 'app', tll: 1 });
  await api(vault, 'sys').read('storage/raft/snapshot', {}, { expect: 'stream' }).then(stream => stream.cancel());
  const { data } = await write(path, role, { timeoutMs: 1 });
  const { auth } = await write('login', { secret_id: new Secret(data.secret_id) });
  return [wrapped.wrap_info.token, auth.client_token];
}

declare const client: VaultClient;
export const { write } = api(client, 'auth/userpass');
export const login = write('login/{username}', { username: 'ada' });
export const wrappedLogin = write('login/{username}', { username: 'ada' }, { wrapTtl: '5m' });
export const logIn = write<'login/{username}'>;
`;

const project = mkdtempSync(join(tmpdir(), 'exact-types-'));
beforeAll(() => {
  for (const name of ['package.json', 'dist'])
    cpSync(join(root, name), join(project, 'node_modules/@org/vault-lifecycle', name), { recursive: true });
});
afterAll(() => rmSync(project, { recursive: true }));

test.for(['app.mts', 'app.cts'])('TypeOptions makes the types of the built package exact in %s', name => {
  writeFiles(project, { [name]: program });
  const options = {
    strict: true,
    declaration: true,
    skipLibCheck: true,
    module: ts.ModuleKind.NodeNext,
    types: [],
  };
  const errors = ts.getPreEmitDiagnostics(ts.createProgram([join(project, name)], options));
  expect(errors.map(({ messageText }) => ts.flattenDiagnosticMessageText(messageText, '\n'))).toEqual([]);
});
