import { readdirSync, readFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { FakeFlavor } from '../../src/testing/wire/flavor.ts';
import { proofNames } from './proofs.ts';

/** `dev-full` is a Vault with every plugin, whose providers and clouds are stand-ins. */
export type ServerKind = 'dev' | 'dev-full' | 'dev-postgres' | 'raft' | 'raft-3';

export interface Until {
  readonly status?: number;
  /** Maps dot paths in the response body to the values that they must have. */
  readonly body?: Readonly<Record<string, unknown>>;
}

/** One request. `${name}` in any string stands for a value saved from an earlier response. */
export interface Step {
  /** Method and path below /v1/. */
  readonly do: string;
  /**
   * The token. Default: the root token; an empty string sends none. `${ceremony}` is the token for a rekey or a
   * generate-root: the root token on Vault 2, and none elsewhere.
   */
  readonly as?: string;
  readonly body?: unknown;
  /** A literal body, in place of JSON. */
  readonly raw?: string;
  readonly headers?: Readonly<Record<string, string>>;
  /** The node that receives the request, counted from 1. */
  readonly node?: number;
  /** Maps a variable name to the dot path of a value in the response. */
  readonly save?: Readonly<Record<string, string>>;
  /** The delay before the step: `2s`, `500ms`. */
  readonly after?: string;
  /** Polls for at most 30 s. Only the last response is compared. */
  readonly until?: Until;
  readonly only?: readonly FakeFlavor[];
  /** Keys whose values follow from what the scenario sent. They are compared literally, whatever their format. */
  readonly exact?: readonly string[];
  readonly why?: string;
}

export interface Scenario {
  /** Below `scenarios/`, without `.json`. */
  readonly file: string;
  readonly title: string;
  readonly server: ServerKind;
  readonly flavors: readonly FakeFlavor[];
  readonly steps: readonly Step[];
  /** The content of the file, for the fingerprint of the set. */
  readonly text: string;
}

export const allFlavors: readonly FakeFlavor[] = ['openbao-2.7', 'openbao-2.6', 'vault-2.0', 'vault-1.21'];

const folder = fileURLToPath(new URL('./scenarios/', import.meta.url));

/** Reads all scenario files whose name below `scenarios/` begins with `prefix`. */
export function readScenarios(prefix = ''): readonly Scenario[] {
  const wanted = prefix.replace(/^(\.\/)?(test\/fidelity\/)?(scenarios\/)?/, '').replace(/\.json$/, '');
  return readdirSync(folder, { recursive: true, withFileTypes: true })
    .filter(entry => entry.isFile() && entry.name.endsWith('.json'))
    .map(entry => relative(folder, join(entry.parentPath, entry.name)).replaceAll('\\', '/'))
    .map(name => name.slice(0, -'.json'.length))
    .filter(name => name.startsWith(wanted))
    .sort()
    .map(name => parseScenario(name, readFileSync(join(folder, `${name}.json`), 'utf8')));
}

/** @throws an Error that names the file and the step of the first mistake. */
export function parseScenario(file: string, text: string): Scenario {
  const where = (at: string, problem: string): Error => new Error(`scenarios/${file}.json${at}: ${problem}`);
  let parsed: unknown;
  try {
    parsed = JSON.parse(text);
  } catch (error) {
    throw where('', error instanceof Error ? error.message : String(error));
  }
  if (!isRecord(parsed)) throw where('', 'must be an object');
  rejectUnknownKeys(parsed, ['title', 'server', 'flavors', 'steps'], problem => where('', problem));
  const { title, server = 'dev', flavors = allFlavors, steps } = parsed;
  if (typeof title !== 'string' || title === '') throw where('', '"title" must be a text');
  if (
    server !== 'dev' &&
    server !== 'dev-full' &&
    server !== 'dev-postgres' &&
    server !== 'raft' &&
    server !== 'raft-3'
  ) {
    throw where('', '"server" must be "dev", "dev-full", "dev-postgres", "raft" or "raft-3"');
  }
  if (!isFlavors(flavors)) throw where('', `"flavors" must be some of ${allFlavors.join(', ')}`);
  if (!Array.isArray(steps) || steps.length === 0) throw where('', '"steps" must be a list with steps');
  const saved = new Set(server === 'dev-postgres' ? ['root', 'postgres'] : ['root', 'ceremony']);
  if (server === 'dev-full') for (const name of proofNames) saved.add(name);
  const read = steps.map((step: unknown, index) =>
    readStep(step, saved, problem => where(` step ${index + 1}`, problem)),
  );
  return { file, title, server, flavors, steps: read, text };
}

type Complain = (problem: string) => Error;

const stepKeys = [
  'do',
  'as',
  'body',
  'raw',
  'headers',
  'node',
  'save',
  'after',
  'until',
  'only',
  'exact',
  'why',
];

function readStep(step: unknown, saved: Set<string>, complain: Complain): Step {
  if (!isRecord(step)) throw complain('must be an object');
  rejectUnknownKeys(step, stepKeys, complain);
  const { do: what, as, raw, headers, node, save, after, until, only, exact, why } = step;
  if (typeof what !== 'string' || !/^[A-Z]+ \S+$/.test(what)) {
    throw complain('"do" must be a method and a path without blanks, for example "GET sys/health"');
  }
  if (what.split(' ')[1]?.startsWith('/'))
    throw complain('the path in "do" stands below /v1/, without a slash');
  if (as !== undefined && typeof as !== 'string') throw complain('"as" must be a text');
  if (raw !== undefined && typeof raw !== 'string') throw complain('"raw" must be a text');
  if (raw !== undefined && 'body' in step) throw complain('"raw" and "body" exclude each other');
  if (/^(GET|HEAD) /.test(what) && (raw !== undefined || 'body' in step)) {
    throw complain('GET and HEAD are sent without a body');
  }
  if (headers !== undefined && !isTexts(headers)) throw complain('"headers" must hold texts');
  if (save !== undefined && !isTexts(save)) throw complain('"save" must hold names and dot paths');
  if (node !== undefined && !(Number.isInteger(node) && Number(node) >= 1 && Number(node) <= 3)) {
    throw complain('"node" must be 1, 2 or 3');
  }
  if (after !== undefined && !(typeof after === 'string' && /^\d+(ms|s)$/.test(after))) {
    throw complain('"after" must be a time such as "2s" or "500ms"');
  }
  if (until !== undefined) readUntil(until, complain);
  if (only !== undefined && !isFlavors(only))
    throw complain(`"only" must be some of ${allFlavors.join(', ')}`);
  if (exact !== undefined && !(Array.isArray(exact) && exact.every(each => typeof each === 'string')))
    throw complain('"exact" must be keys');
  if (why !== undefined && typeof why !== 'string') throw complain('"why" must be a text');
  for (const [, name = ''] of JSON.stringify(step).matchAll(/\$\{(\w+)\}/g)) {
    if (!saved.has(name)) throw complain(`nothing was saved as "${name}" before`);
  }
  for (const name of Object.keys(save ?? {})) saved.add(name);
  return step as unknown as Step;
}

function readUntil(until: unknown, complain: Complain): void {
  if (!isRecord(until)) throw complain('"until" must be an object');
  rejectUnknownKeys(until, ['status', 'body'], complain);
  if (until['status'] !== undefined && !Number.isInteger(until['status'])) {
    throw complain('"until.status" must be a number');
  }
  if (until['body'] !== undefined && !isRecord(until['body'])) {
    throw complain('"until.body" must hold dot paths and values');
  }
}

function rejectUnknownKeys(
  value: Record<string, unknown>,
  known: readonly string[],
  complain: Complain,
): void {
  const other = Object.keys(value).find(key => !known.includes(key));
  if (other !== undefined) throw complain(`"${other}" is not known; there are: ${known.join(', ')}`);
}

function isRecord(value: unknown): value is Record<string, unknown> {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

function isTexts(value: unknown): value is Record<string, string> {
  return isRecord(value) && Object.values(value).every(each => typeof each === 'string');
}

function isFlavors(value: unknown): value is readonly FakeFlavor[] {
  return (
    Array.isArray(value) && value.length > 0 && value.every(each => allFlavors.some(known => known === each))
  );
}
