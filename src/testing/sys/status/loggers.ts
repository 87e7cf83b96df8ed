import { nodeOf } from '../../cluster/node-of.ts';
import type { FakeNode } from '../../cluster/world.ts';
import { endpoints } from '../../endpoint/endpoints.ts';
import type { Call, RouteTable } from '../../endpoint/engine.ts';
import { noList } from '../../endpoint/no-list.ts';
import { errorResponse } from '../../wire/server-error.ts';

/** Loggers of every server, then those of one product. */
const always = [
  'audit',
  'core',
  'core.cluster-listener',
  'core.cluster-listener.tcp',
  'core.router',
  'expiration',
  'expiration.job-manager',
  'grpclogfaker',
  'identity',
  'mfa',
  'policy',
  'quotas',
  'rollback',
  'storage.cache',
  'system',
  'token',
];
const inOpenbao = [
  'core.storagepacker.entities',
  'core.storagepacker.groups',
  'core.storagepacker.local-aliases',
  'namespace',
  'seals',
  'workflow',
];
const inOpenbao27 = ['core.grpc-invalidation', 'external-keys'];
const inVault = [
  'activity',
  'events',
  'identity.storagepacker.entities',
  'identity.storagepacker.groups',
  'identity.storagepacker.local-aliases',
  'reporting',
  'seal.shamir',
  'storage.sealunwrapper',
];

const routes = endpoints({
  'LIST /sys/loggers': noList,
  'GET /sys/loggers': {
    fields: {},
    run(call) {
      const node = nodeOf(call);
      const levels = loggers(node).map(name => [name, levelOf(node, name)] as const);
      return { data: Object.fromEntries(levels), listsNoWarnings: true };
    },
  },
  'POST /sys/loggers': {
    fields: { level: 'string' },
    run(call) {
      const level = levelNamed(call.input.level);
      const node = nodeOf(call);
      clear(node);
      node.state.logLevels[''] = level;
      return undefined;
    },
  },
  'DELETE /sys/loggers': {
    fields: {},
    run(call) {
      clear(nodeOf(call));
      return undefined;
    },
  },
  'GET /sys/loggers/{name}': {
    fields: {},
    run(call) {
      const { name } = call.params;
      const node = nodeOf(call);
      const data = loggers(node).includes(name) ? { [name]: levelOf(node, name) } : {};
      return { data, listsNoWarnings: true };
    },
  },
  'POST /sys/loggers/{name}': {
    fields: { level: 'string' },
    run(call) {
      const level = levelNamed(call.input.level);
      nodeOf(call).state.logLevels[known(call)] = level;
      return undefined;
    },
  },
  'DELETE /sys/loggers/{name}': {
    fields: {},
    run(call) {
      nodeOf(call).state.logLevels[known(call)] = usual;
      return undefined;
    },
  },
});

/** Log levels. The fake stores them, and logs nothing. */
export const loggerRoutes: RouteTable = routes;

/** The level in the configuration. */
const usual = 'info';

function levelOf({ state }: FakeNode, name: string): string {
  return state.logLevels[name] ?? state.logLevels[''] ?? usual;
}

function clear({ state }: FakeNode): void {
  for (const name of Object.keys(state.logLevels)) delete state.logLevels[name];
}

function known(call: Pick<Call, 'node' | 'core'> & { readonly params: { readonly name: string } }): string {
  const { name } = call.params;
  if (!loggers(nodeOf(call)).includes(name)) throw errorResponse(`logger ${JSON.stringify(name)} not found`);
  return name;
}

const levels: Readonly<Record<string, string>> = {
  trace: 'trace',
  debug: 'debug',
  notice: 'info',
  info: 'info',
  warn: 'warn',
  warning: 'warn',
  err: 'error',
  error: 'error',
};

function levelNamed(requested: string | undefined): string {
  if (requested === undefined) throw errorResponse('level is required');
  if (requested === '') throw errorResponse('level is empty');
  const level = levels[requested.trim().toLowerCase()];
  if (level === undefined) throw errorResponse(`invalid level provided: unknown log level: ${requested}`);
  return level;
}

/** Sorted. Every mount has a logger. */
function loggers({ core, facts, world }: FakeNode): readonly string[] {
  const { storageType } = world;
  const mounts = core.mounts.all().map(({ class: kind, type, accessor }) => {
    return `${kind === 'auth' ? 'auth' : 'secrets'}.${type}.${accessor}`;
  });
  return [
    ...always,
    ...(facts.openbao ? inOpenbao : inVault),
    ...(facts.flavor === 'openbao-2.7' ? inOpenbao27 : []),
    ...(storageType === 'raft' ? ['core.raft'] : []),
    `storage.${storageType}`,
    ...mounts,
  ].sort();
}
