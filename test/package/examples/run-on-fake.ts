import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createFakeVault } from '../../../src/testing/index.ts';
import { programOf } from '../../e2e/long/manual-on-terminal.ts';
import { type Edits, edited } from '../../support/edited.ts';
import { testFolder } from '../../unit/audit/logs.ts';
import { outputOf } from './migration-pages.ts';

/** The variables that a page may assume. They are globals, so that a program can declare its own. */
const given = `
  import { session as givenSession } from './examples/recipes/database/session.js';
  Object.assign(globalThis, { session: givenSession, vault: givenSession.vault });`;

export function editedProgram(page: string, words: string, edits: Edits): string {
  return edited(`the program of ${page}`, programOf(page, words), edits);
}

/** Returns what a program prints. It runs in a folder with `files`, and its environment points to a new fake. */
export async function runOnFake(program: string, files: Record<string, string> = {}): Promise<string> {
  await using fake = createFakeVault();
  fake.seed({
    kv: { 'secret/app/db': { user: 'old' }, 'secret/common': { port: '1' }, 'secret/orders': { port: '2' } },
    policies: { all: 'path "*" { capabilities = ["create", "read", "update", "delete", "list", "sudo"] }' },
    approle: { app: { role_id: 'app', secret_id: 'test', token_policies: ['all'] } },
  });
  const { url } = await fake.listen();
  const folder = testFolder();
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
  const code = `${given}\n${program}\nawait givenSession.close();`;
  const env = { VAULT_ADDR: url, VAULT_ROLE_ID: 'app', VAULT_SECRET_ID: 'test' };
  return await outputOf({ language: 'ts', code }, { folder, env });
}
