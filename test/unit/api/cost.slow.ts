import { statSync } from 'node:fs';
import { join } from 'node:path';
import ts from 'typescript';
import { expect, test } from 'vitest';
import { compilerOptions, root } from '../../package/snippets.ts';

const client = `
import { VaultClient } from '@org/vault-lifecycle';
const vault = new VaultClient({ address: 'http://127.0.0.1:1' });
export const { data } = await vault.kv('secret').get('app');`;

const typedCalls = `
import { api } from '@org/vault-lifecycle/api';
const transit = api(vault, 'transit', { mount: 'payments' });
export const encrypted = await transit.write('encrypt/{name}', { name: 'orders', plaintext: 'eA==' });
export const issued = await api(vault, 'pki').write('issue/{role}', { role: 'web', common_name: 'a.example' });
export const mounts = await api(vault, 'sys').read('mounts');`;

/** Returns how many types the compiler creates to check a program, and the files that it reads. */
function costOf(code: string): { readonly types: number; readonly files: readonly string[] } {
  const file = join(root, 'a-program.ts');
  const options = compilerOptions();
  const host = ts.createCompilerHost(options);
  const { getSourceFile, fileExists } = host;
  host.fileExists = name => name === file || fileExists(name);
  host.getSourceFile = (name, version) =>
    name === file ? ts.createSourceFile(file, code, version) : getSourceFile(name, version);
  const program = ts.createProgram([file], options, host);
  const errors = program.getSemanticDiagnostics(program.getSourceFile(file));
  expect(errors.map(({ messageText }) => messageText)).toEqual([]);
  return { types: program.getTypeCount(), files: program.getSourceFiles().map(({ fileName }) => fileName) };
}

const exact = `
declare module '@org/vault-lifecycle/api' { interface TypeOptions { exact: true } }`;

// The compiler's memory grows with the size of the table.
test.for([
  ['default', ''],
  ['exact', exact],
])(
  'with %s types, three api() calls make tsc create under 2000 more types, and tsc loads api/engines.ts only if api() is used',
  ([, options]) => {
    const without = costOf(client);
    const typed = costOf(client + typedCalls + options);
    const table = join(root, 'src/api/engines.ts');
    expect([without, typed].map(({ files }) => files.includes(table))).toEqual([false, true]);
    expect(typed.types - without.types).toBeLessThan(2000);
    expect(statSync(table).size).toBeLessThan(260_000);
  },
);
