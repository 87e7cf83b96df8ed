import { chmodSync, statSync, writeFileSync } from 'node:fs';
import { expect } from 'vitest';
import { cliToken } from '../../../src/node/index.ts';
import { needsPosix } from '../../support/needs-program.ts';
import { testSamples } from './samples.ts';

testSamples(
  'cliTokens',
  'is read, and stored in the same place and form',
  async ({ path, token }, { at, text }, context) => {
    const home = { HOME: at(), USERPROFILE: at() };
    expect((await cliToken({ ...home, VAULT_TOKEN_PATH: at(path) }).get())?.reveal()).toBe(token);
    await cliToken(home).store(token);
    expect(text('.vault-token')).toBe(text(path));
    needsPosix(context, 'file modes');
    expect(statSync(at('.vault-token')).mode & 0o777).toBe(0o600);
  },
);

testSamples(
  'tokenHelpers',
  'a token helper gets the same arguments, address and input',
  async ({ path, helper, address, token }, { at, text }, context) => {
    needsPosix(context, 'shell scripts');
    chmodSync(at(helper), 0o700);
    writeFileSync(at('.vault'), `token_helper = ${JSON.stringify(at(helper))}\n`);
    const stored = text(path);
    const login = cliToken({ HOME: at(), PATH: process.env['PATH'], VAULT_ADDR: address });

    expect((await login.get())?.reveal()).toBe(token);
    await login.erase();
    expect(await login.get()).toBeUndefined();
    await login.store(token);
    expect(text(path)).toBe(stored);
  },
);
