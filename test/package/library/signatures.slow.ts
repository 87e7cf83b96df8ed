/** Users read the declarations in hovers and compiler errors, where a type without a name is spelled out. */
import { join } from 'node:path';
import ts from 'typescript';
import { expect, test } from 'vitest';
import { root } from '../snippets.ts';

const path = join(root, 'program.mts');
const source = `
import { VaultClient } from './dist/index.js';
import { plugins } from './dist/engines/index.js';
import { fromEnv } from './dist/node/index.js';

const vault = new VaultClient({ address: 'https://vault.test' });
fromEnv();
new VaultClient({ address: 'https://vault.test', namspace: 'a' });
vault.sys.mounts.enable('a', { type: 'kv', descripton: 'a' });
vault.sys.auth.enable('a', { type: 'jwt', config: { max_lease_tll: '1h' } });
vault.sys.mounts.tune('a', { default_lease_tll: '1h' });
vault.kv('a').writeMetadata('a', { max_version: 1 });
vault.auth.token.create({ polices: [] });
plugins(vault).register({ type: 'auth', name: 'a', comand: 'a' });
`;

const editor = ts.createLanguageService({
  ...ts.sys,
  useCaseSensitiveFileNames: () => ts.sys.useCaseSensitiveFileNames,
  getCompilationSettings: () => ({ module: ts.ModuleKind.NodeNext, strict: true, types: [] }),
  getDefaultLibFileName: ts.getDefaultLibFilePath,
  getScriptFileNames: () => [path],
  getScriptVersion: () => '1',
  getScriptSnapshot: file =>
    ts.ScriptSnapshot.fromString(join(file) === path ? source : ts.sys.readFile(file)!),
});

test.each([
  ['VaultClient(', 'new VaultClient(options: VaultClientOptions): VaultClient'],
  ['address', '(property) VaultClientOptions.address: string'],
  ['fromEnv(', '): VaultClientOptions'],
  ['writeMetadata', ': Kv2MetadataRequest, options?: CallOptions)'],
])('the hover at %s shows %s', (text, expected) => {
  const hover = editor.getQuickInfoAtPosition(path, source.indexOf(text));
  expect(ts.displayPartsToString(hover?.displayParts)).toContain(expected);
});

test.each([
  ['namspace', 'VaultClientOptions'],
  ['descripton', 'MountRequest'],
  ['max_lease_tll', 'MountConfigRequest'],
  ['default_lease_tll', 'MountTune'],
  ['max_version', 'Kv2MetadataRequest'],
  ['polices', 'TokenCreateRequest'],
  ['comand', 'PluginRequest'],
])('the error for the typo %s names the type %s', (typo, type) => {
  const error = editor.getSemanticDiagnostics(path).find(({ start }) => start === source.indexOf(typo));
  expect(ts.flattenDiagnosticMessageText(error?.messageText, '\n')).toContain(`in type '${type}'.`);
});
