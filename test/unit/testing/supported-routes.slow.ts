import { beforeAll, describe, expect, it } from 'vitest';
import { createFakeVault, type FakeFlavor } from '../../../src/testing/index.ts';
import { flavors } from '../../../src/testing/wire/flavor.ts';
import { readOperations } from '../../fidelity/operations.ts';
import { readTable } from '../api/read-table.ts';
import { documentedList } from './documented-list.ts';

interface Operation {
  /** `pki`, `auth/jwt`. */
  readonly engine: string;
  readonly method: string;
  /** Below the mount, with `{name}` for what varies. */
  readonly path: string;
}

const nameOf = ({ engine, method, path }: Operation) => `${method} ${engine}/${path}`;

/**
 * The operations that the real servers describe. Only some engines were recorded from Vault 2, so it also gets those
 * of Vault 1.
 */
function recorded(flavor: FakeFlavor): Operation[] {
  const version = new RegExp(`^${flavor.replace('vault-2.0', 'vault-1.21')}\\.\\d+$`);
  const names = [
    ...readTable()
      .filter(({ on }) => on.length === 0 || on.some(id => version.test(id)))
      .map(({ name }) => name),
    ...readOperations()
      .filter(operation => operation.flavors.includes(flavor))
      .map(({ verb, path }) => path.replace(/^((?:auth\/)?[^/]+)\/?/, `$1 ${verb} `)),
  ];
  const operations = names.map(name => {
    const [engine = '', verb = '', path = ''] = name.replace('{+', '{').split(' ');
    return { engine, path, method: { read: 'GET', write: 'POST' }[verb] ?? verb.toUpperCase() };
  });
  return [...new Map(operations.map(operation => [nameOf(operation), operation])).values()];
}

/** The documented rows: the types, then the routes that the fake has (none named: all), then the exceptions. */
const rows = documentedList('Supported routes').map(line => {
  const [types = '', routes = ''] = line.split(': ');
  const [has = '', except = ''] = routes.split('except');
  const quoted = (text: string) => text.split('`').filter((_part, index) => index % 2 === 1);
  return { types: quoted(types), has: quoted(has), except: quoted(except) };
});

const rowOf = (engine: string) => rows.find(({ types }) => types.includes(engine.replace(/^kv\d$/, 'kv')));

function covers(route: string, { method, path }: Operation): boolean {
  const [prefix = '', only = method] = route.split(' ').reverse();
  const segments = path.split('/');
  return only === method && prefix.split('/').every((name, at) => name === '+' || name === segments[at]);
}

/** Routes that reject the made-up name in their path, or that the servers describe and reject too. */
const rejectedByServers = [
  /^\w+ sys\/((config|activation-flags)\/oauth-resource-server|reporting\/scan)/,
  /^\w+ auth\/approle\/role\/\{role_name\}\/./,
  /^\w+ identity\/mfa\/method\/(totp\/)?\{method_id\}$/,
  /^\w+ sys\/(generate-root|rekey)(\/(attempt|init|update|verify))?$/,
  /^\w+ sys\/(config\/reload|internal\/inspect\/router|plugins\/(runtimes\/)?catalog)\/\{/,
];

type Outcome = 'served' | 'unsupported' | 'said not to exist';

async function tryAll(flavor: FakeFlavor): Promise<(Operation & { outcome: Outcome })[]> {
  const fake = createFakeVault({ flavor, rootToken: 'root', storage: 'raft', unsupported: 'respond-501' });
  const send = (method: string, path: string, body = {}) =>
    fake.fetch(`/v1/${path}`, {
      method,
      headers: { 'X-Vault-Token': 'root', 'Content-Type': 'application/merge-patch+json' },
      ...(['POST', 'PATCH'].includes(method) && { body: JSON.stringify(body) }),
    });
  const operations = recorded(flavor);
  for (const engine of new Set(operations.map(({ engine }) => engine))) {
    const type = { kv1: 'kv', kv2: 'kv-v2' }[engine] ?? engine.replace('auth/', '');
    await send('POST', engine.startsWith('auth/') ? `sys/${engine}` : `sys/mounts/${engine}`, { type });
  }
  const mark = fake.mark();
  const tried = [];
  for (const operation of operations) {
    fake.reset(mark);
    const response = await send(
      operation.method,
      `${operation.engine}/${operation.path.replace(/\{.*?\}/g, 'x')}`,
    );
    const text = await response.text();
    const isAbsent =
      response.status === 405 || /unsupported (path|operation)|no handler for route/.test(text);
    const isExpected = rejectedByServers.some(pattern => pattern.test(nameOf(operation)));
    const outcome: Outcome = text.includes('the fake does not support')
      ? 'unsupported'
      : isAbsent && !isExpected
        ? 'said not to exist'
        : 'served';
    tried.push({ ...operation, outcome });
  }
  return tried;
}

describe("the manual's table of the fake's engines, checked against the real API,", () => {
  const tried: Awaited<ReturnType<typeof tryAll>> = [];
  beforeAll(async () => {
    for (const flavor of flavors) tried.push(...(await tryAll(flavor)));
  }, 300_000);
  const names = (wanted: (operation: (typeof tried)[number]) => boolean) => [
    ...new Set(tried.filter(wanted).map(nameOf)),
  ];
  const isListed = (operation: Operation) => {
    const has = rowOf(operation.engine)?.has;
    return has !== undefined && (has.length === 0 || has.some(route => covers(route, operation)));
  };

  it('lists only routes that the fake serves', () => {
    const isExcepted = (one: Operation) => rowOf(one.engine)?.except.some(route => covers(route, one));
    expect(names(one => one.outcome !== 'served' && isListed(one) && !isExcepted(one))).toEqual([]);
  });

  it('lists every route that the fake serves', () => {
    expect(names(one => one.outcome === 'served' && !isListed(one))).toEqual([]);
  });

  it('has no stale entry: an engine type or route that does not exist, or a served route listed as unsupported', () => {
    const stale = rows.flatMap(row => {
      const some = (route: string, outcome: Outcome) =>
        tried.some(one => rowOf(one.engine) === row && one.outcome === outcome && covers(route, one));
      // The servers describe `oidc` as `jwt`, whose other name it is.
      const types = row.types.filter(type => type !== 'auth/oidc');
      return [
        ...types.filter(type => !tried.some(({ engine }) => engine.replace(/^kv\d$/, 'kv') === type)),
        ...row.has.filter(route => !some(route, 'served')),
        ...row.except.filter(route => !some(route, 'unsupported')),
      ];
    });
    expect(stale).toEqual([]);
  });

  it('omits only routes that the fake reports as unsupported, not as nonexistent', () => {
    expect(names(one => one.outcome === 'said not to exist')).toEqual([]);
  });
});
