import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { FakeFlavor } from '../../src/testing/wire/flavor.ts';
import type { LeafCount, RenamedExchange } from './rename.ts';
import type { Scenario } from './scenario.ts';

/** Where a recording comes from. */
export interface Provenance {
  readonly flavor: FakeFlavor;
  readonly version: string;
  /** The output of the binary's `version` command. */
  readonly build: string;
  /** The package or module that the binary was built from. */
  readonly source: string;
  /** When the recording was last updated, in UTC. */
  readonly date: string;
  /** The fingerprint of the set of scenarios that was recorded. */
  readonly scenarios: string;
}

export interface RecordedScenario {
  readonly file: string;
  /** Fingerprint of the scenario file. */
  readonly hash: string;
  readonly count: LeafCount;
  readonly exchanges: readonly RenamedExchange[];
}

export interface Recording {
  readonly provenance: Provenance;
  readonly scenarios: ReadonlyMap<string, RecordedScenario>;
}

export function fingerprint(...texts: readonly string[]): string {
  const hash = createHash('sha256');
  for (const text of texts) hash.update(text).update('\0');
  return hash.digest('hex').slice(0, 16);
}

/**
 * Returns the time to which a fake's clock must be set for the comparison, because scenarios contain tokens that
 * expire.
 */
export function timeOf({ provenance }: Recording): number {
  return Date.parse(provenance.date);
}

function recordingPath(flavor: FakeFlavor): string {
  return fileURLToPath(new URL(`./recordings/${flavor}.ndjson`, import.meta.url));
}

/**
 * Line 1 is the provenance with the header sets that occur. Each scenario is one line about itself and one line for
 * each step: `[step, status, header set, body, end of body, seconds]`.
 */
export function writeRecording({ provenance, scenarios }: Recording): void {
  const sets: string[] = [];
  const lines: string[] = [];
  for (const { file, hash, count, exchanges } of scenarios.values()) {
    lines.push(JSON.stringify({ file, hash, ...count }));
    for (const { step, status, headers, body, rest, elapsed } of exchanges) {
      const set = JSON.stringify(headers);
      if (!sets.includes(set)) sets.push(set);
      lines.push(JSON.stringify([step, status, sets.indexOf(set), shorten(body), rest, elapsed]));
    }
  }
  const first = { ...provenance, headers: sets.map(set => JSON.parse(set) as unknown) };
  const path = recordingPath(provenance.flavor);
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, `${[JSON.stringify(first), ...lines].join('\n')}\n`);
}

/** Reads the committed recording of a flavor. The requests are stored only in the scenario files. */
export function readRecording(flavor: FakeFlavor, all: readonly Scenario[]): Recording | undefined {
  const path = recordingPath(flavor);
  if (!existsSync(path)) return undefined;
  const [first = '{}', ...lines] = readFileSync(path, 'utf8').trimEnd().split('\n');
  const { headers: sets, ...provenance } = JSON.parse(first) as Provenance & {
    headers: RenamedExchange['headers'][];
  };
  const scenarios = new Map<string, RecordedScenario>();
  let exchanges: RenamedExchange[] = [];
  let steps: Scenario['steps'] = [];
  for (const line of lines) {
    const value = JSON.parse(line) as
      | ({ file: string; hash: string } & LeafCount)
      | [step: number, status: number, set: number, body: string, rest: string, elapsed: number];
    if (Array.isArray(value)) {
      const [step, status, set, body, rest, elapsed] = value;
      const what = steps[step - 1]?.do ?? '';
      exchanges.push({ step, what, status, headers: sets[set] ?? [], body: lengthen(body), rest, elapsed });
      continue;
    }
    const { file, hash, ...count } = value;
    exchanges = [];
    steps = all.find(each => each.file === file)?.steps ?? [];
    scenarios.set(file, { file, hash, count, exchanges });
  }
  return { provenance, scenarios };
}

/** Substrings that most responses contain, and their abbreviations in a recording. */
const short: readonly (readonly [text: string, sign: string])[] = [
  ['","lease_id":"","renewable":false,"lease_duration":0,"data":', '§1'],
  [',"wrap_info":null,"warnings":null,"auth":null', '§2'],
  ['{"request_id":"<uuid#', '§3'],
  ['{"errors":["', '§4'],
];

function shorten(body: string): string {
  if (body.includes('§'))
    throw new Error('a response contains the character that recordings use for abbreviations');
  return short.reduce((text, [long, sign]) => text.replaceAll(long, sign), body);
}

function lengthen(body: string): string {
  return short.reduce((text, [long, sign]) => text.replaceAll(sign, long), body);
}
