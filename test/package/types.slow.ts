import { cpSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import ts from 'typescript';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { root, writeFiles } from '../compat/releases.ts';

const operations = `
import { Secret, type VaultClient } from '@org/vault-lifecycle';
import { api } from '@org/vault-lifecycle/api';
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

const paths = `
import type { VaultClient } from '@org/vault-lifecycle';
declare const vault: VaultClient, wrap: boolean, signal: AbortSignal;
declare const either: { wrapTtl?: string; timeoutMs?: number };
export async function main(): Promise<string> {
  await vault.read('kv/app', {}, either);
  await vault.read('kv/app', {}, wrap ? { wrapTtl: '5m' } : { signal });
  await vault.read('kv/app', {}, wrap ? { wrapTtl: '5m' } : undefined);
  // @ts-expect-error: it may not be wrapped
  (await vault.read('kv/app', {}, either)).wrap_info.token;
  // @ts-expect-error: it is not wrapped
  (await vault.read('kv/app')).wrap_info.token;
  // @ts-expect-error: a misspelled option
  await vault.read('kv/app', {}, { timeoutMs: 1, wrapTTL: '5m' });
  return (await vault.read('kv/app', {}, { wrapTtl: '5m' })).wrap_info.token;
}
`;

const wideOptions = `
import type { VaultClientOptions } from '@org/vault-lifecycle';
import { createFakeVault, type FakeVault } from '@org/vault-lifecycle/testing';
export const fake: FakeVault = createFakeVault({ flavor: 'vault-2.0' });
export const options: VaultClientOptions = { address: fake.url, tls: { ca: Buffer.from('') } };
`;

/** The manual of 1.0.0-rc.1 told every application to declare this interface, which the package does not have. */
const augmented = `
import { api } from '@org/vault-lifecycle/api';
declare module '@org/vault-lifecycle/api' { interface TypeOptions { exact: true } }
declare const vault: import('@org/vault-lifecycle').VaultClient;
export const issued = api(vault, 'pki', 'team/pki').write('issue/{role}', { role: 'web', common_name: 'app.example' });
`;

const project = mkdtempSync(join(tmpdir(), 'types-'));
beforeAll(() => {
  for (const name of ['package.json', 'dist'])
    cpSync(join(root, name), join(project, 'node_modules/@org/vault-lifecycle', name), { recursive: true });
});
afterAll(() => rmSync(project, { recursive: true }));

// `package.slow.ts` checks the declarations themselves, without `skipLibCheck`.
test.for(['mts', 'cts'])(
  'the built types accept correct .%s programs, and reject their mistakes',
  extension => {
    const programs = Object.entries({ operations, paths, wideOptions, augmented });
    const files = Object.fromEntries(programs.map(([name, text]) => [`${name}.${extension}`, text]));
    writeFiles(project, files);
    const program = ts.createProgram(
      Object.keys(files).map(name => join(project, name)),
      {
        strict: true,
        declaration: true,
        skipLibCheck: true,
        module: ts.ModuleKind.NodeNext,
        types: ['node'],
        typeRoots: [join(root, 'node_modules/@types')],
      },
    );
    expect(ts.formatDiagnostics(ts.getPreEmitDiagnostics(program), ts.createCompilerHost({}))).toBe('');
  },
);

test('the published declarations have no internal member', () => {
  const dist = join(root, 'dist');
  const textOf = (name: string): string => readFileSync(join(dist, name), 'utf8');
  const files = readdirSync(dist, { recursive: true, encoding: 'utf8' }).filter(name =>
    /\.d\.c?ts$/.test(name),
  );
  expect(files.filter(name => textOf(name).includes('@internal'))).toEqual([]);
  expect(textOf('http/request/call.d.cts')).toContain('interface Call ');
  expect(textOf('http/request/call.d.cts')).not.toMatch(/\bauthority\??:/);
});
