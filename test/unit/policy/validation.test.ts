import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { lintRefuses } from './policy-texts.ts';

type Answer = string | null | Record<string, string | null>;

const recorded = new URL('../testing/policy/vectors/parse-errors.json', import.meta.url);
const { cases } = JSON.parse(readFileSync(recorded, 'utf8')) as { cases: [string, Answer][] };

it.each(['openbao-2.7', 'openbao-2.6', 'vault-1.21'])(
  'the lint passes no policy that %s was seen to refuse',
  server => {
    const refused = cases.filter(([, answer]) => typeof answer === 'string' || answer?.[server]);
    expect(refused.length).toBeGreaterThan(100);
    const passed = refused.map(([text]) => text).filter(text => !lintRefuses(text, server));
    // sys.policies.write drops the byte order mark
    expect(passed).toEqual(['\uFEFFpath "x" {}']);
  },
);
