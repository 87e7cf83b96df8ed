import { readFileSync } from 'node:fs';
import { initialize } from '../../../../src/testing/cluster/initialize.ts';
import { NodeProcess } from '../../../../src/testing/cluster/node-process.ts';
import type { RaftGroup } from '../../../../src/testing/cluster/raft-group.ts';
import type { FakeNode } from '../../../../src/testing/cluster/world.ts';
import { defaultTiming, type World } from '../../../../src/testing/cluster/world.ts';
import { Life } from '../../../../src/testing/controls/disposal.ts';
import { FakeClock } from '../../../../src/testing/controls/fake-clock.ts';
import { Faults } from '../../../../src/testing/controls/faults.ts';
import { seededRandom } from '../../../../src/testing/controls/seeded-random.ts';
import { engineCatalog } from '../../../../src/testing/dispatch/engine-catalog.ts';
import { serveLogical } from '../../../../src/testing/dispatch/serve-request.ts';
import { lazyParts } from '../../../../src/testing/endpoint/lazy-module.ts';
import { type Flavor, factsOf } from '../../../../src/testing/wire/flavor.ts';
import type { WireResponse } from '../../../../src/testing/wire/message.ts';

// The engines are loaded up front, so that `TestServer` can serve synchronously.
engineCatalog.loadAll();
await lazyParts.loading;

interface Step {
  readonly request: {
    readonly method: string;
    readonly path: string;
    readonly body?: unknown;
    readonly headers?: Readonly<Record<string, string>>;
    readonly token?: string;
    readonly save?: Readonly<Record<string, string>>;
    /** The time that passes before the request. */
    readonly afterSeconds?: number;
  };
  readonly answers: Partial<Record<Flavor, readonly [status: number, body: unknown]>>;
}

export interface Scenario {
  readonly name: string;
  readonly steps: readonly Step[];
}

export function readScenarios(file: string): readonly Scenario[] {
  const text = readFileSync(new URL(`./vectors/${file}.json`, import.meta.url), 'utf8');
  return (JSON.parse(text) as { scenarios: Scenario[] }).scenarios;
}

/** One unsealed server of the fake, reached below its adapters. */
export class TestServer {
  readonly clock: FakeClock = new FakeClock(() => Date.parse('2026-01-01T00:00:00.123Z'));
  readonly node: FakeNode;
  readonly rootToken: string;

  constructor(flavor: Flavor) {
    const nodes: FakeNode[] = [];
    const groups: RaftGroup[] = [];
    const world: World = {
      facts: factsOf(flavor),
      clock: this.clock,
      random: seededRandom(flavor),
      timing: defaultTiming,
      storageType: 'inmem',
      disableStandbyReads: false,
      unsafeAllowApiAudit: false,
      ui: true,
      jwks: new Map(),
      diagnostics: { prometheus: true, openMetrics: true, introspection: true, rawStorage: true },
      engines: engineCatalog,
      stubs: new Map(),
      databaseListeners: new Set(),
      onAllowed: () => {},
      declaredAudit: [],
      nodes,
      groups,
      addGroup: group => groups.push(group) - 1,
      nodeAt: () => undefined,
      onAuditLine: () => {},
      auditFails: () => false,
      onEvent: () => {},
      buggifies: () => false,
      faults: new Faults(seededRandom(flavor), this.clock, { nodes, life: new Life(), disk: 'none' }),
      slow: () => {},
    };
    this.node = new NodeProcess(world, 'node1', 'http://127.0.0.1:8200');
    nodes.push(this.node);
    const { rootToken } = initialize(this.node, { shares: 1, threshold: 1 });
    // The recordings come from servers in dev mode, whose root token was made by `create`.
    this.request('POST', 'auth/token/create', { token: rootToken, body: { no_parent: true, id: 'root' } });
    this.rootToken = 'root';
  }

  request(
    method: string,
    target: string,
    options: { token?: string; body?: unknown; headers?: Readonly<Record<string, string>> } = {},
  ): readonly [status: number, body: unknown] {
    const headers: Record<string, string> = {};
    if (options.token) headers['x-vault-token'] = options.token;
    for (const [name, value] of Object.entries(options.headers ?? {})) headers[name.toLowerCase()] = value;
    const text = options.body === undefined ? '' : JSON.stringify(options.body);
    const [path = ''] = target.split('?');
    this.node.core.tokens.expire();
    const response: WireResponse = serveLogical(
      this.node,
      this.node.core,
      {
        method,
        target: `/v1/${target}`,
        headers,
        body: new TextEncoder().encode(text),
        remoteAddress: '127.0.0.1',
        remotePort: 1,
      },
      path,
    );
    const responseText = new TextDecoder().decode(response.body);
    return [response.status, responseText === '' ? '' : (JSON.parse(responseText) as unknown)];
  }
}

function filled(value: unknown, saved: ReadonlyMap<string, string>): unknown {
  if (typeof value === 'string')
    return value.replace(/\$\{(\w+)\}/g, (_all, name: string) => saved.get(name) ?? '');
  if (Array.isArray(value)) return value.map(each => filled(each, saved));
  if (typeof value !== 'object' || value === null) return value;
  return Object.fromEntries(Object.entries(value).map(([name, each]) => [name, filled(each, saved)]));
}

function pick(value: unknown, path: string): string {
  let found = value;
  for (const name of path.split('.')) found = (found as Record<string, unknown> | null | undefined)?.[name];
  return String(found);
}

/**
 * Plays a scenario, and returns each step's response and the recorded one, without the values that differ between
 * runs.
 */
export function play(
  scenario: Scenario,
  flavor: Flavor,
): { readonly what: string; readonly got: unknown; readonly recorded: unknown }[] {
  const server = new TestServer(flavor);
  const saved = new Map<string, string>();
  const compared: { what: string; got: unknown; recorded: unknown }[] = [];
  for (const { request, answers } of scenario.steps) {
    const recorded = answers[flavor];
    if (recorded === undefined) continue;
    if (request.afterSeconds !== undefined) server.clock.advance(request.afterSeconds * 1000);
    const token = request.token === undefined ? server.rootToken : String(filled(request.token, saved));
    const got = server.request(request.method, String(filled(request.path, saved)), {
      token,
      body: filled(request.body, saved),
      ...(request.headers && { headers: request.headers }),
    });
    for (const [name, path] of Object.entries(request.save ?? {})) saved.set(name, pick(got[1], path));
    compared.push({
      what: `${request.method} ${request.path} ${JSON.stringify(request.body) ?? ''}`.slice(0, 120),
      got: settled(got),
      recorded: settled(recorded),
    });
  }
  return compared;
}

const time = /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d+)?Z$/;
const uuid = /^[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12}$/;
const accessor = /^[0-9A-Za-z]{24}$/;
const token = /^(s\.|hvs\.)[0-9A-Za-z]{24}$/;
const longToken = /^(hvs\.CAES[\w-]{60,}|b\.[\w-]{40,}|hvb\.[\w-]{40,})$/;
const unixTimes = new Set(['creation_time', 'last_renewal_time']);

/** Replaces IDs and times with placeholders. The order of a map does not matter, but that of a list does. */
function settled(value: unknown, name = ''): unknown {
  if (typeof value === 'string') {
    if (value.startsWith('0001-01-01')) return value;
    if (time.test(value)) return '<time>';
    if (uuid.test(value)) return '<uuid>';
    if (token.test(value)) return '<token>';
    if (longToken.test(value)) return '<long token>';
    if (accessor.test(value)) return '<accessor>';
    if (name === 'client_id') return '<client>';
    return value.replace(/[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12}/g, '<uuid>');
  }
  if (typeof value === 'number' && unixTimes.has(name)) return '<unix time>';
  // The real server got the request a moment later.
  if (typeof value === 'number' && name === 'ttl') return Math.round(value / 10) * 10;
  if (Array.isArray(value)) return value.map(each => settled(each));
  if (typeof value !== 'object' || value === null) return value;
  return Object.fromEntries(Object.entries(value).map(([key, each]) => [key, settled(each, key)]));
}
