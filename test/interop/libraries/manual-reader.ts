import crypto from 'node:crypto';
import fs from 'node:fs';
import { Readable } from 'node:stream';
import consumers from 'node:stream/consumers';
import { transformSync } from 'esbuild';
import * as engines from '../../../src/engines/index.ts';
import * as client from '../../../src/index.ts';
import * as lifecycle from '../../../src/lifecycle/index.ts';
import * as node from '../../../src/node/index.ts';
import * as archive from '../../../src/raft/archive/index.ts';
import * as secrets from '../../../src/secrets/index.ts';
import * as shamir from '../../../src/shamir/index.ts';

interface Reading {
  /** Variables that the reader has from earlier pages. */
  readonly given?: Record<string, unknown>;
  /** What the reader changes, such as addresses and paths. Each must occur. */
  readonly edits?: readonly (readonly [RegExp, string])[];
  /** For each prompt of the program, the lines that people type. */
  readonly typed?: readonly (() => string[])[];
  /** An expression whose value is returned. */
  readonly keep?: string;
}

/** Runs the first program of a page that contains `words`, in the current folder. */
export function runProgram(
  page: string,
  words: string,
  { given = {}, edits = [], typed = [], keep = '' }: Reading,
): Promise<unknown> {
  const text = fs.readFileSync(new URL(`../../../docs/${page}.md`, import.meta.url), 'utf8');
  let code = [...text.matchAll(/^( *)```ts\n(.*?)^\1```$/gms)].find(([block]) => block.includes(words))?.[2];
  if (code === undefined) throw new Error(`${page} has no program with "${words}"`);
  for (const [from, to] of edits) {
    if (!from.test(code)) throw new Error(`the program of ${page} has no ${from}`);
    code = code.replace(from, to);
  }
  const prompts = [...typed];
  const promptShares: typeof node.promptShares = options =>
    node.promptShares({ ...options, input: Readable.from(linesOf(prompts.shift()), { objectMode: false }) });
  const modules = {
    'node:crypto': crypto,
    'node:fs': fs,
    'node:stream/consumers': consumers,
    '@org/vault-lifecycle': client,
    '@org/vault-lifecycle/engines': engines,
    '@org/vault-lifecycle/lifecycle': lifecycle,
    '@org/vault-lifecycle/node': { ...node, promptShares },
    '@org/vault-lifecycle/raft/archive': archive,
    '@org/vault-lifecycle/secrets': secrets,
    '@org/vault-lifecycle/shamir': shamir,
  };
  const body = transformSync(code, { loader: 'ts' }).code.replaceAll(
    /^import (\{.*?\}) from (".*?");/gms,
    'const $1 = modules[$2];',
  );
  const scope = { modules, console: { log() {} }, ...given };
  return new Function(...Object.keys(scope), `return (async () => {${body}\nreturn ${keep}})()`)(
    ...Object.values(scope),
  );
}

/** Holders open their envelopes only when they are prompted. */
function* linesOf(type: () => string[] = () => []) {
  for (const line of type()) yield `${line}\n`;
}
