import { fileURLToPath } from 'node:url';
import ts from 'typescript';
import { expect, it } from 'vitest';

const common = `
import type { Envelope, VaultClient } from '../../../src/index.ts';
import { api } from '../../../src/api/index.ts';
declare const vault: VaultClient, verb: 'read' | 'list' | 'write', optional: { wrapTtl?: string };
await vault[verb]('a');
const { data: role } = await api(vault, 'auth/jwt').read('role/{name}', { name: 'a' });
const claim: string | undefined = role.bound_claims?.sub;
(await vault.read<{ user: string }>('a', {}, { timeoutMs: 1 })).data.user;
const inferred: Envelope<{ user: string }> = await vault.read('a');
// @ts-expect-error
await vault.read('a', {}, { timeoutMs: 1, wrapTTL: '5m' });
// @ts-expect-error
(await vault.read('a', {}, optional)).wrap_info.token;
`;

const exact = `
declare module '../../../src/core/type-options.ts' { interface TypeOptions { exact: true } }
const claims: typeof role.bound_claims = { groups: ['a', 'b'], email_verified: true };
(await vault.read('a', {}, { wrapTtl: '5m' })).wrap_info.token;
(await vault.write('a', {}, { wrapTtl: 300 })).wrap_info.token;
// @ts-expect-error
(await vault.sys.wrapping.unwrap('t')).data.user;
(await vault.sys.wrapping.unwrap<{ user: string }>('t')).data.user;
`;

const byDefault = `
(await vault.sys.wrapping.unwrap('t')).data.user;
const stub: Pick<VaultClient, 'read'> = { read: async <Data>() => ({}) as Envelope<Data> };
`;

/** Each text needs its own program, because merging into `TypeOptions` affects every file. */
function errorsOf(text: string): string[] {
  const file = fileURLToPath(new URL('./program.ts', import.meta.url)).replaceAll('\\', '/');
  const options = {
    strict: true,
    noEmit: true,
    allowImportingTsExtensions: true,
    module: ts.ModuleKind.NodeNext,
    types: [],
  };
  const host = ts.createCompilerHost(options);
  host.readFile = name => (name === file ? text : ts.sys.readFile(name));
  const program = ts.createProgram([file], options, host);
  return program
    .getSemanticDiagnostics(program.getSourceFile(file))
    .map(error => ts.formatDiagnostic(error, host));
}

it('with exact types, a wrapped call has wrap_info, and unwrap may have no data', () => {
  expect(errorsOf(common + exact)).toEqual([]);
}, 120_000);

it('by default, stubs of raw calls and readers of unwrapped data compile', () => {
  expect(errorsOf(common + byDefault)).toEqual([]);
}, 120_000);
