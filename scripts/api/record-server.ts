import { type FlavorId, flavors } from '../../test/servers/flavors.ts';
import { unsealWith } from '../../test/servers/init-and-unseal.ts';
import { plainRequest } from '../../test/servers/plain-request.ts';
import { type ServerCluster, type StartOptions, startCluster } from '../../test/servers/start-cluster.ts';
import { waitUntil } from '../../test/servers/wait-until.ts';
import { type OperationName, type Operations, sameEngines } from './operation.ts';
import { type ApiDocument, readDocument } from './read-document.ts';

export interface RunningApi extends AsyncDisposable {
  readonly cluster: ServerCluster;
  readonly token: string;
  readonly keys: readonly string[];
  /** The responses that only a new server gives: its status before the initialization, and the keys. */
  readonly firstResponses: ReadonlyMap<OperationName, string>;
  readonly operations: Operations;
  /** Engines and auth methods that are built in and could not be mounted, each with the server's reason. */
  readonly notMounted: readonly string[];
}

/** Starts one node of a server, mounts every engine and auth method that is built in, and reads what it offers. */
export async function startApi(
  flavor: FlavorId,
  more: Pick<StartOptions, 'env' | 'extra'> = {},
): Promise<RunningApi> {
  const cluster = await startCluster({
    ...more,
    flavor,
    allowApiAudit: true,
    extraListener: oldCeremonies(flavor),
  });
  try {
    const firstResponses = new Map<OperationName, string>();
    for (const path of ['init', 'seal-status'])
      firstResponses.set(`sys read ${path}`, (await plainRequest(cluster.first, 'GET', `sys/${path}`)).text);
    const { body, text } = await plainRequest(cluster.first, 'PUT', 'sys/init', {
      body: { secret_shares: 1, secret_threshold: 1 },
    });
    firstResponses.set('sys write init', text);
    const { keys, root_token: token } = body as unknown as { keys: readonly string[]; root_token: string };
    await unsealWith(cluster.first, keys);
    await waitUntil('the node is active', async () => {
      return (await plainRequest(cluster.first, 'GET', 'sys/health')).status === 200;
    });
    const notMounted = await mountAll(cluster, token);
    const operations = await readOperations(cluster, token);
    return {
      cluster,
      token,
      keys,
      firstResponses,
      operations,
      notMounted,
      [Symbol.asyncDispose]: () => cluster.stop(),
    };
  } catch (error) {
    await cluster.stop();
    throw error;
  }
}

/** OpenBao disables the unauthenticated rekey and generate-root endpoints by default. */
function oldCeremonies(flavor: FlavorId): string {
  const options = [
    'disable_unauthed_rekey_endpoints = false',
    'disable_unauthed_generate_root_endpoints = false',
  ];
  return flavors[flavor].product === 'openbao' ? options.join('\n') : '';
}

async function mountAll({ first }: ServerCluster, token: string): Promise<readonly string[]> {
  const { body = {} } = await plainRequest(first, 'GET', 'sys/plugins/catalog', { token });
  const { secret, auth } = body['data'] as Readonly<Record<'secret' | 'auth', readonly string[]>>;
  const mounts: Readonly<Record<string, object>> = {
    ...Object.fromEntries([...secret, 'database'].map(type => [`mounts/${type}`, { type }])),
    ...Object.fromEntries(auth.map(type => [`auth/${type}`, { type }])),
    // Both versions of KV are one type; the document distinguishes them by these mount paths.
    'mounts/kv': {},
    'mounts/kv1': { type: 'kv', options: { version: '1' } },
    'mounts/secret': { type: 'kv', options: { version: '2' } },
  };
  const failures: string[] = [];
  for (const [place, mount] of Object.entries(mounts)) {
    const [kind, type = ''] = place.split('/');
    if (type === 'kv' || type in sameEngines || `auth/${type}` in sameEngines) continue;
    const { status, text } = await plainRequest(first, 'POST', `sys/${place}`, { token, body: mount });
    if (status > 299) failures.push(`${kind} ${type}: ${text.trim()}`);
  }
  return failures;
}

async function readOperations({ first }: ServerCluster, token: string): Promise<Operations> {
  const place = 'sys/internal/specs/openapi?generic_mount_paths=true';
  const { body } = await plainRequest(first, 'GET', place, { token });
  const document = body as unknown as ApiDocument;
  const patterns = new Map<string, string>();
  for (const path of Object.keys(document.paths)) {
    if (!path.replace(/\{\w+_mount_path\}/, '').includes('{')) continue;
    const { body: help } = await plainRequest(first, 'GET', `${fill(path)}?help=1`, { token });
    patterns.set(path, String(help?.['help']));
  }
  return readDocument(document, (path, parameter) => patternOf(patterns.get(path) ?? '', parameter));
}

/** `/{transit_mount_path}/keys/{name}` becomes `transit/keys/1`: a name and a number alike. */
function fill(path: string): string {
  return path
    .slice(1)
    .replace(/\{(\w+)_mount_path\}/, '$1')
    .replace(/\{\w+\}/g, '1');
}

/** Help texts name the Go pattern of their path: `Matching Route: ^policies/acl/(?P<name>.+)$`. */
function patternOf(help: string, parameter: string): RegExp | undefined {
  const group = new RegExp(`\\(\\?P<${parameter}>((?:[^()]|\\((?:[^()]|\\([^()]*\\))*\\))*)\\)`).exec(
    help,
  )?.[1];
  return group === undefined ? undefined : new RegExp(`^(?:${group})$`);
}
