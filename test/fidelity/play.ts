import type { FakeFlavor } from '../../src/testing/wire/flavor.ts';
import type { RawRequest, RawResponse } from './raw-request.ts';
import type { Scenario, Step, Until } from './scenario.ts';
import type { Running, Target } from './targets.ts';

/** One step and its response. */
export interface Exchange {
  /** From 1, as in the file. */
  readonly step: number;
  /** The step's `do`, with its variables unexpanded. */
  readonly what: string;
  readonly response: RawResponse;
  /** Keys whose values are deterministic. */
  readonly exact?: readonly string[] | undefined;
  /** Since the scenario began, by the target's clock. */
  readonly elapsedMs: number;
}

export interface Played {
  readonly exchanges: readonly Exchange[];
  /** When it began, by the target's clock. */
  readonly startedMs: number;
  /** The values of the scenario's variables, which must be redacted from every response. */
  readonly saved: ReadonlyMap<string, string>;
}

const longestWaitMs = 30_000;
const pollIntervalMs = 100;

/** Plays one scenario on a target. The steps are the same for every target. */
export async function play(
  scenario: Scenario,
  flavor: FakeFlavor,
  target: Target,
  startMs?: number,
): Promise<Played> {
  const running = await target.start(flavor, scenario.server, startMs);
  try {
    const saved = new Map([['root', running.rootToken], ...(running.names ?? [])]);
    const startedMs = running.nowMs();
    const exchanges: Exchange[] = [];
    for (const [index, step] of scenario.steps.entries()) {
      if (step.only !== undefined && !step.only.includes(flavor)) continue;
      saved.set('ceremony', flavor === 'vault-2.0' ? (saved.get('root') ?? '') : '');
      const where = `scenarios/${scenario.file}.json step ${index + 1} (${step.do})`;
      try {
        const response = await runStep(step, running, saved);
        exchanges.push({
          step: index + 1,
          what: step.do,
          response,
          exact: step.exact,
          elapsedMs: running.nowMs() - startedMs,
        });
      } catch (error) {
        throw new Error(`${where} on ${flavor}, ${target.name}`, { cause: error });
      }
    }
    return { exchanges, startedMs, saved };
  } finally {
    await running.stop();
  }
}

/** Runs one step, and adds the values that it saves to `saved`. */
export async function runStep(
  step: Step,
  running: Running,
  saved: Map<string, string>,
): Promise<RawResponse> {
  await running.passTime(step.after === undefined ? 1 : msOf(step.after));
  const request = requestOf(step, saved);
  const end = running.nowMs() + longestWaitMs;
  let response = await running.send(step.node ?? 1, request);
  while (step.until !== undefined && !matches(step.until, response) && running.nowMs() < end) {
    await running.passTime(pollIntervalMs);
    response = await running.send(step.node ?? 1, request);
  }
  for (const [name, path] of Object.entries(step.save ?? {})) {
    const value = valueAt(response.text, path);
    if (value !== undefined) saved.set(name, typeof value === 'string' ? value : JSON.stringify(value));
  }
  return response;
}

function requestOf(step: Step, saved: ReadonlyMap<string, string>): RawRequest {
  const [method = '', path = ''] = fill(step.do, saved).split(' ');
  const token = fill(step.as ?? saved.get('root') ?? '', saved);
  const body =
    step.raw !== undefined
      ? fill(step.raw, saved)
      : step.body === undefined
        ? undefined
        : fill(JSON.stringify(step.body), saved, value => JSON.stringify(value).slice(1, -1));
  const headers = Object.entries(step.headers ?? {}).map(([name, value]) => [name, fill(value, saved)]);
  return {
    method,
    path,
    headers: {
      ...(token !== '' && { 'X-Vault-Token': token }),
      ...(body !== undefined && { 'Content-Type': 'application/json' }),
      ...Object.fromEntries(headers),
    },
    body,
  };
}

function fill(
  text: string,
  saved: ReadonlyMap<string, string>,
  quoted: (value: string) => string = value => value,
): string {
  return text.replace(/\$\{(\w+)\}/g, (_all, name: string) => quoted(saved.get(name) ?? 'not-saved'));
}

function matches(until: Until, response: RawResponse): boolean {
  if (until.status !== undefined && response.status !== until.status) return false;
  return Object.entries(until.body ?? {}).every(
    ([path, value]) => JSON.stringify(valueAt(response.text, path)) === JSON.stringify(value),
  );
}

function valueAt(text: string, path: string): unknown {
  let found: unknown;
  try {
    found = JSON.parse(text);
  } catch {
    return undefined;
  }
  for (const name of path.split('.')) {
    found = (found as Record<string, unknown> | null | undefined)?.[name];
  }
  return found;
}

function msOf(time: string): number {
  return time.endsWith('ms') ? Number(time.slice(0, -2)) : Number(time.slice(0, -1)) * 1000;
}
