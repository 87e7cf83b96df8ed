import { endpoints } from '../../endpoint/endpoints.ts';
import type { Engine, RouteTable } from '../../endpoint/engine.ts';
import type { LogicalResponse } from '../../endpoint/logical-response.ts';
import { type RouteHit, RouteIndex, type RoutePattern, routeIndexOf } from '../../endpoint/route-index.ts';
import { rawHandler } from '../../sys/raw-handlers.ts';
import { type FakeFlavor, vaultFlavors } from '../../wire/flavor.ts';
import { ErrorResponse, multiErrorResponse } from '../../wire/server-error.ts';
import { UnsupportedByFake } from '../../wire/unsupported.ts';
import { helpOpenapi } from './help-openapi.ts';
import { patternText, routeText } from './help-text.ts';
import type { HelpPath, HelpTopic } from './help-types.ts';

/** The route that a request for help leads to. It decides whether a token is needed. */
export function helpHit({ engine, facts, path }: Pick<HelpTopic, 'engine' | 'facts' | 'path'>): RouteHit {
  const [sibling] = patternOf(engine, facts.flavor, path)?.methods.values() ?? [];
  return path === '' || sibling === undefined
    ? { kind: 'no-path' }
    : { kind: 'no-operation', sibling: sibling.endpoint };
}

/** Responds to `?help=1`, in the servers' layout but with the fake's own texts. */
export function helpResponse(topic: HelpTopic): LogicalResponse {
  const { engine, facts, mount, path } = topic;
  const requestLine = `GET /${mount.path}${path}?help=1`;
  // A stub engine has no help for its paths.
  if (topic.isStub && path !== '') throw multiErrorResponse('unsupported path', 404);
  if (topic.isStub) throw new UnsupportedByFake(`${requestLine} (an engine that the test has mounted)`);
  if (engine.type === 'approle' && path === 'login') {
    // The servers look up the role before they notice that this is not a login.
    const text = facts.openbao ? 'missing role_id' : 'failed to determine alias name from login request';
    throw new ErrorResponse(500, text);
  }
  const known = path === '' ? allPaths(topic) : [onePath(topic, requestLine)];
  return {
    data: {
      help: path === '' ? routeText(known, facts) : patternText(path, known[0] as HelpPath, facts),
      openapi: helpOpenapi(known, topic),
      see_also: null,
    },
  };
}

function onePath(topic: HelpTopic, requestLine: string): HelpPath {
  const { engine, facts, mount, path, storageType } = topic;
  const isSys = engine.type === 'system';
  if (isSys && path.startsWith('storage/raft/') && storageType !== 'raft')
    throw multiErrorResponse('unsupported path', 404);
  const found = patternOf(engine, facts.flavor, path);
  if (found !== undefined) {
    const described = describe(found);
    if (isSys && found.segments[0] === 'raw') return rawStoragePath(described, topic);
    if (isSys && isGuess(described)) throw new UnsupportedByFake(requestLine);
    return described;
  }
  if (isSys && rawHandler(mount.path + path, facts) !== undefined && path !== 'seal-backend-status')
    throw new UnsupportedByFake(requestLine);
  if (engine.unmatched === undefined) throw multiErrorResponse('unsupported path', 404);
  return { pattern: '^.*$', segments: [], operations: new Map(), fields: {} };
}

function rawStoragePath(path: HelpPath, { facts, hasRawStorage }: HelpTopic): HelpPath {
  if (!hasRawStorage) throw multiErrorResponse('unsupported path', 404);
  const entry = {
    path: 'string',
    value: 'string',
    encoding: 'string',
    compressed: 'bool',
    compression_type: 'string',
  } as const;
  return { ...path, fields: facts.openbao ? { ...entry, after: 'string', limit: 'int' } : entry };
}

function allPaths({ engine, facts, storageType }: HelpTopic): HelpPath[] {
  const tables = [
    ...(engine.type === 'system' ? [rawIndex(facts.flavor)] : []),
    routeIndexOf(engine, facts.flavor),
  ];
  return tables
    .flatMap(table => table.patterns())
    .map(describe)
    .filter(path => engine.type !== 'system' || !isGuess(path))
    .filter(({ pattern }) => storageType === 'raft' || !pattern.startsWith('^storage/raft/'))
    .sort((a, b) => (a.pattern < b.pattern ? -1 : 1));
}

/** Paths whose fields the fake does not know. */
function isGuess({ segments, operations }: HelpPath): boolean {
  return segments.join('/') !== 'wrapping/wrap' && [...operations.values()].some(({ freeForm }) => freeForm);
}

function patternOf(engine: Engine, flavor: FakeFlavor, path: string): RoutePattern | undefined {
  const raw = engine.type === 'system' ? rawIndex(flavor).pattern(path) : undefined;
  return raw ?? routeIndexOf(engine, flavor).pattern(path);
}

function describe({ segments, methods }: RoutePattern): HelpPath {
  const operations = new Map([...methods].map(([method, { endpoint }]) => [method, endpoint]));
  const listsOnly = [...operations.keys()].every(method => method === 'LIST' || method === 'SCAN');
  const parts = segments.map(segment => {
    const [, deep, name] = /^\{(\+?)(\w+)\}$/.exec(segment) ?? [];
    if (name === undefined) return segment;
    return deep ? `(?P<${name}>.+)` : `(?P<${name}>\\w(([\\w-.]+)?\\w)?)`;
  });
  const names = segments.flatMap(segment => /^\{\+?(\w+)\}$/.exec(segment)?.[1] ?? []);
  return {
    pattern: `^${parts.join('/')}${listsOnly ? '/?' : ''}$`,
    segments,
    operations,
    fields: {
      ...Object.fromEntries(names.map(name => [name, 'string' as const])),
      ...Object.assign({}, ...[...operations.values()].map(({ fields }) => fields)),
    },
  };
}

const rawIndexes = new Map<FakeFlavor, RouteIndex>();

function rawIndex(flavor: FakeFlavor): RouteIndex {
  const known = rawIndexes.get(flavor) ?? new RouteIndex(rawTable(), 1, flavor);
  rawIndexes.set(flavor, known);
  return known;
}

/** The endpoints that also work sealed. Help describes them as part of `sys/`. */
function rawTable(): RouteTable {
  const run = (): undefined => undefined;
  const only = vaultFlavors;
  const open = { unauthenticated: true, run };
  return endpoints({
    'GET /sys/health': {
      ...open,
      fields: {
        activecode: 'int',
        drsecondarycode: 'int',
        performancestandbycode: 'int',
        perfstandbyok: 'bool',
        sealedcode: 'int',
        standbycode: 'int',
        standbyok: 'bool',
        uninitcode: 'int',
      },
      fieldsOnly: { drsecondarycode: only, performancestandbycode: only, perfstandbyok: only },
    },
    'GET /sys/init': { ...open, fields: {} },
    'POST /sys/init': {
      ...open,
      fields: {
        pgp_keys: 'comma-strings',
        recovery_pgp_keys: 'comma-strings',
        recovery_shares: 'int',
        recovery_threshold: 'int',
        root_token_pgp_key: 'string',
        secret_shares: 'int',
        secret_threshold: 'int',
        stored_shares: 'int',
      },
      fieldsOnly: { stored_shares: only },
    },
    'GET /sys/leader': { ...open, fields: {} },
    'GET /sys/seal-status': { ...open, fields: {} },
    'POST /sys/unseal': {
      ...open,
      fields: { key: 'string', migrate: 'bool', reset: 'bool' },
      fieldsOnly: { migrate: only },
    },
    'POST /sys/seal': { fields: {}, sudo: true, run },
    'POST /sys/step-down': { fields: {}, sudo: true, run },
  });
}
