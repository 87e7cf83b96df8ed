/**
 * `VERSION/stored/` has files that the packed release wrote, on servers that no longer exist. The keys and passphrases
 * in them open nothing else. `expected.json` lists the samples by kind, with what must be read from each.
 */
import { cpSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { onTestFinished, type TestContext, test } from 'vitest';
import { VaultClient } from '../../../src/index.ts';
import { createFakeVault } from '../../../src/testing/index.ts';
import { keptPath, releases } from '../releases.ts';

type Json = ReturnType<typeof JSON.parse>;

export interface StoredFiles {
  at(...path: string[]): string;
  text(...path: string[]): string;
  json(...path: string[]): Json;
}

function filesIn(folder: string): StoredFiles {
  const at = (...path: string[]): string => join(folder, ...path);
  const text = (...path: string[]): string => readFileSync(at(...path), 'utf8');
  return { at, text, json: (...path) => JSON.parse(text(...path)) };
}

const samples = releases.flatMap(version =>
  Object.entries<Json[]>(filesIn(keptPath(version, 'stored')).json('expected.json')).flatMap(([kind, list]) =>
    list.map(sample => ({ version, kind, sample })),
  ),
);

/** The kinds that samples have, and those that tests have asked for. */
export const kinds: { readonly stored: ReadonlySet<string>; readonly tested: Set<string> } = {
  stored: new Set(samples.map(({ kind }) => kind)),
  tested: new Set(),
};

/** Adds a test for each release's samples of one kind. Each test gets a copy, because some readers write. */
export function testSamples(
  kind: string,
  name: string,
  check: (sample: Json, files: StoredFiles, context: TestContext) => void | Promise<void>,
): void {
  kinds.tested.add(kind);
  for (const { version, sample } of samples.filter(one => one.kind === kind)) {
    test(`${version} ${sample.path ?? sample.name}: ${name}`, { timeout: 120_000 }, async context => {
      const folder = mkdtempSync(join(tmpdir(), 'stored-'));
      onTestFinished(() => rmSync(folder, { recursive: true }));
      cpSync(keptPath(version, 'stored'), folder, { recursive: true });
      await check(sample, filesIn(folder), context);
    });
  }
}

/** Returns a root client of a new fake, for what a release stored inside a server. */
export function rootClient(): VaultClient {
  const { url: address, transport, keys, clock } = createFakeVault({ seed: 3 });
  return new VaultClient({ address, transport, token: keys.root, clock: clock.forClient });
}

export const ndjson = (text: string): Json[] =>
  text
    .trim()
    .split('\n')
    .map(line => JSON.parse(line));
