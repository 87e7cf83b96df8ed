import { readdirSync } from 'node:fs';
import { homedir } from 'node:os';
import { expect, it } from 'vitest';

it("tests see neither the developer's home directory nor their token", () => {
  expect([readdirSync(homedir()).length, 'VAULT_TOKEN' in process.env]).toEqual([0, false]);
});
