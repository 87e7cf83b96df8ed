import { join } from 'node:path';
import ts from 'typescript';
import { expect, test } from 'vitest';
import { compilerOptions, root } from '../../package/snippets.ts';

const file = join(root, 'a-program.ts');
const code = `
import type { VaultClient } from '@org/vault-lifecycle';
import { api } from '@org/vault-lifecycle/api';
declare const vault: VaultClient;
const kv = api(vault, 'kv2', 'secret');
await kv.write('data/{+path}', { path: 'app', data: {} });
await kv.read('config');
void [kv.list, kv.scan, kv.patch, kv.delete];`;

const editor = ts.createLanguageService({
  ...ts.sys,
  useCaseSensitiveFileNames: () => true,
  getCompilationSettings: compilerOptions,
  getDefaultLibFileName: ts.getDefaultLibFilePath,
  getScriptFileNames: () => [file],
  getScriptVersion: () => '1',
  getScriptSnapshot: name =>
    ts.ScriptSnapshot.fromString(name === file ? code : (ts.sys.readFile(name) ?? '')),
});

test.each([
  ['write', 'Writes to a path'],
  ['read', 'Reads a path'],
  ['list', 'Lists a path'],
  ['scan', 'and its subfolders'],
  ['patch', 'Updates individual fields'],
  ['delete', 'Deletes the data'],
])('api().%s shows its doc comment on hover in an editor', (verb, text) => {
  const hover = editor.getQuickInfoAtPosition(file, code.indexOf(`kv.${verb}`) + 'kv.'.length);
  expect(ts.displayPartsToString(hover?.documentation)).toContain(text);
});
