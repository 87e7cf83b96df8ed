// @module-tag heavy

import { beforeAll, expect, it } from 'vitest';
import * as engines from '../../src/engines/index.ts';
import * as main from '../../src/index.ts';
import { captureWarnings } from '../support/process-warnings.ts';
import { mounts, programs, type Site } from './correct-programs.ts';
import { sharedNode, unique } from './shared.ts';

let site: Site;

beforeAll(async () => {
  const { root: vault } = await sharedNode();
  const prefix = unique('programs');
  await vault.sys.auth.enable(`${prefix}-approle`, { type: 'approle' });
  for (const type of mounts) await vault.sys.mounts.enable(`${prefix}-${type}`, { type });
  site = { sdk: { ...main, ...engines }, vault, prefix };
});

it.each(Object.entries(programs))('%s works, and its second run warns of nothing', async (_, program) => {
  const warnings = captureWarnings();
  await program(site, unique('first'));
  const ofFirstRun = [...warnings];
  await program(site, unique('second'));
  expect(warnings).toEqual(ofFirstRun);
  // Warnings about one thing would differ at most in their numbers.
  expect(new Set(warnings.map(text => text.replace(/\d+/g, ''))).size).toBe(warnings.length);
});
