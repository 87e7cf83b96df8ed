import { nodeOf } from '../../cluster/node-of.ts';
import type { FakeNode } from '../../cluster/world.ts';
import { endpoints } from '../../endpoint/endpoints.ts';
import type { RouteTable } from '../../endpoint/engine.ts';
import type { ServerCore } from '../../server/server-core.ts';
import { struct, writeGoJson } from '../../wire/go-json-write.ts';
import type { JsonObject } from '../../wire/json.ts';
import type { WireRequest, WireResponse } from '../../wire/message.ts';
import { errorsReply, type RawBody, rawReply } from '../../wire/reply.ts';

const routes = endpoints({
  'GET /sys/metrics': {
    fields: { format: 'string' },
    run(call) {
      const { status, ...raw } = metrics(nodeOf(call), call.input.format, call.request.headers['accept']);
      return status === 200 ? { raw } : { status, raw };
    },
  },
});

/** The server's metrics. The fake has the gauges of what it knows, and none for memory, threads and durations. */
export const metricsRoutes: RouteTable = routes;

/** The same without a token, if the configuration enables it. */
export function openMetrics(node: FakeNode, wire: WireRequest): WireResponse {
  if (wire.method !== 'GET') return errorsReply(405);
  const mark = wire.target.indexOf('?');
  const query = new URLSearchParams(mark === -1 ? '' : wire.target.slice(mark + 1));
  const { status, ...raw } = metrics(node, query.get('format') ?? undefined, wire.headers['accept']);
  return rawReply(status, raw);
}

function metrics(
  node: FakeNode,
  requested: string | undefined,
  accept: string | undefined,
): RawBody & { readonly status: number } {
  const format = requested ?? (accept?.startsWith('application/openmetrics-text') ? 'prometheus' : '');
  if (format === '') return { status: 200, ...raw('application/json', writeGoJson(summary(node))) };
  if (format !== 'prometheus') {
    return { status: 400, ...raw('text/plain', `metric response format ${JSON.stringify(format)} unknown`) };
  }
  if (!node.world.diagnostics.prometheus)
    return { status: 400, ...raw('text/plain', 'prometheus is not enabled') };
  return { status: 200, ...raw('text/plain; version=0.0.4; charset=utf-8', prometheusText(gauges(node))) };
}

function raw(contentType: string, text: string): RawBody {
  const body = Buffer.from(text);
  return { contentType, body, ...(body.length > 2048 && { chunked: true }) };
}

interface Gauge {
  readonly name: string;
  readonly value: number;
  readonly labels: Readonly<Record<string, string>>;
}

/** The last full interval of ten seconds. */
function summary(node: FakeNode): JsonObject {
  const interval = Math.floor(node.world.clock.now() / 10_000) * 10_000;
  return struct({
    Timestamp: `${new Date(interval).toISOString().replace('T', ' ').slice(0, 19)} +0000 UTC`,
    Gauges: gauges(node).map(({ name, value, labels }) =>
      struct({ Name: name, Value: value, Labels: labels }),
    ),
    Points: [],
    Counters: [],
    Samples: [],
  });
}

function gauges(node: FakeNode): readonly Gauge[] {
  const { core, world } = node;
  const cluster = core.store.get<{ readonly name: string }>('core/cluster/local/info')?.name ?? '';
  const of = (name: string, value: number, labels: Gauge['labels'] = { cluster }): Gauge => ({
    name: `vault.${name}`,
    value,
    labels,
  });
  const mounts = (local: boolean, isAuth: boolean): Gauge => {
    const count = core.mounts
      .all()
      .filter(each => each.local === local && (each.class === 'auth') === isAuth);
    const labels = { cluster, local: String(local), type: isAuth ? 'auth' : 'logical' };
    return of('core.mount_table.num_entries', count.length, labels);
  };
  const enterprise = [
    'performance_standby',
    'replication.dr.primary',
    'replication.dr.secondary',
    'replication.performance.primary',
    'replication.performance.secondary',
  ];
  return [
    of('core.active', node.isActive ? 1 : 0),
    of('core.in_flight_requests', 0),
    mounts(false, true),
    mounts(true, true),
    mounts(false, false),
    mounts(true, false),
    ...(world.facts.openbao ? [] : enterprise.map(name => of(`core.${name}`, 0))),
    of('core.unsealed', node.state.sealed ? 0 : 1),
    of('expire.num_irrevocable_leases', 0, {}),
    of('expire.num_leases', leaseCount(core), {}),
  ];
}

/** Tokens without an expiry are not counted. */
function leaseCount(core: ServerCore): number {
  const prefix = 'sys/expire/id/';
  return core.store.keys(prefix).filter(id => {
    const { token } = core.store.get<{ readonly token?: string }>(prefix + id) ?? {};
    return token === undefined || core.tokens.byId(token)?.lease?.expireMs != null;
  }).length;
}

/** Metrics in Prometheus' format, each with its two comment lines. */
function prometheusText(all: readonly Gauge[]): string {
  let text = '';
  let last = '';
  for (const { name, value, labels } of all) {
    const shown = name.replace(/[^a-zA-Z0-9_]/g, '_');
    if (shown !== last) text += `# HELP ${shown} ${shown}\n# TYPE ${shown} gauge\n`;
    last = shown;
    const pairs = Object.entries(labels).map(([label, of]) => `${label}=${JSON.stringify(of)}`);
    text += `${shown}${pairs.length > 0 ? `{${pairs.join(',')}}` : ''} ${value}\n`;
  }
  return text;
}
