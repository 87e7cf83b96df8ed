/** Hides the developer's home directory and Vault settings from the tests, and from the programs that they start. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll } from 'vitest';
import { developerHome } from '../servers/developer-home.ts';

for (const name of Object.keys(process.env))
  if (/^(?:BAO_|VAULT_(?!LIFECYCLE_))/i.test(name)) delete process.env[name];

const home = mkdtempSync(join(tmpdir(), 'empty-home-'));
// Windows finds the home directory by USERPROFILE.
Object.assign(process.env, { HOME: home, USERPROFILE: home, VAULT_LIFECYCLE_HOME: developerHome.HOME });
afterAll(() => rmSync(home, { recursive: true, force: true }));
