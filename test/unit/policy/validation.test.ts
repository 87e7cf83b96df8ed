import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { lintRejects } from './policy-texts.ts';

type ParseError = string | null | Record<string, string | null>;

const recorded = new URL('../testing/policy/vectors/parse-errors.json', import.meta.url);
const { cases } = JSON.parse(readFileSync(recorded, 'utf8')) as { cases: [string, ParseError][] };

it.each(['openbao-2.7', 'openbao-2.6', 'vault-1.21'])(
  'lintPolicy flags every policy that a real %s server was recorded rejecting',
  server => {
    const rejected = cases.filter(([, error]) => typeof error === 'string' || error?.[server]);
    expect(rejected.length).toBeGreaterThan(100);
    const passed = rejected.map(([text]) => text).filter(text => !lintRejects(text, server));
    // sys.policies.write drops the byte order mark
    expect(passed).toEqual(['\uFEFFpath "x" {}']);
  },
);
