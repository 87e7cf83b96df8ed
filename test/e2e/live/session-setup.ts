import { VaultClient, type VaultClientOptions } from '../../../src/client.ts';
import { type AppRoleRequest, appRole, type SessionEvent } from '../../../src/index.ts';
import {
  initAndUnseal,
  plainRequest,
  type ServerCluster,
  type StartOptions,
  startCluster,
  waitUntil,
} from '../../servers/index.ts';

/** A server with KV 2 at `secret/`, a policy `app` that reads it, and AppRole. */
export interface SessionServer extends AsyncDisposable {
  readonly cluster: ServerCluster;
  readonly keys: readonly string[];
  readonly root: VaultClient;
  client(options?: Partial<VaultClientOptions>): VaultClient;
  /** Creates a role with these settings, and returns its role ID and a secret ID. */
  role(name: string, settings?: AppRoleRequest): Promise<RoleOnServer>;
}

export interface RoleOnServer {
  readonly name: string;
  readonly roleId: string;
  readonly secretId: string;
  readonly secretIdAccessor: string;
  /** Logs in with this role's credentials. */
  readonly method: ReturnType<typeof appRole>;
}

export async function startSessionServer(options: StartOptions): Promise<SessionServer> {
  const cluster = await startCluster(options);
  try {
    const { keys, rootToken } = await initAndUnseal(cluster);
    const client = (more: Partial<VaultClientOptions> = {}): VaultClient => {
      const [first, ...others] = cluster.nodes.map(node => node.address);
      return new VaultClient({ address: first ?? '', nodes: others, ...more });
    };
    const root = client({ token: rootToken });
    await root.sys.policies.write('app', 'path "secret/*" { capabilities = ["read"] }');
    await root.sys.auth.enable('approle', { type: 'approle' });
    await root.sys.mounts.enable('secret', { type: 'kv', options: { version: '2' } });
    await eventually(async () => {
      await root.kv('secret').write('app', { password: 'first' });
    });
    return {
      cluster,
      keys,
      root,
      client,
      async role(name, settings = {}) {
        const api = root.auth.approle();
        await api.writeRole(name, { token_policies: ['app'], ...settings });
        const roleId = await api.readRoleId(name);
        const { secret_id, secret_id_accessor } = await api.createSecretId(name);
        cluster.hide(secret_id, roleId);
        return {
          name,
          roleId,
          secretId: secret_id,
          secretIdAccessor: secret_id_accessor,
          method: appRole({ roleId, secretId: secret_id }),
        };
      },
      [Symbol.asyncDispose]: () => cluster.stop(),
    };
  } catch (error) {
    console.error(cluster.logTails(30));
    await cluster.stop();
    throw error;
  }
}

/** Records session events, and counts them by type. */
export function eventLog(): {
  onEvent: (event: SessionEvent) => void;
  all: SessionEvent[];
  count(type: SessionEvent['type']): number;
} {
  const all: SessionEvent[] = [];
  return {
    all,
    onEvent: event => all.push(event),
    count: type => all.filter(event => event.type === type).length,
  };
}

export interface Readers {
  readonly reads: number;
  readonly failures: readonly { readonly atMs: number; readonly error: unknown }[];
  /** When the latest successful read began. */
  readonly lastGoodMs: number;
  stop(): Promise<void>;
}

/** Starts `count` loops that each read the same secret sequentially. */
export function startReaders(vault: VaultClient, count: number, pauseMs = 20, timeoutMs = 3000): Readers {
  const failures: { atMs: number; error: unknown }[] = [];
  let running = true;
  let reads = 0;
  let lastGoodMs = 0;
  const loops = Array.from({ length: count }, async () => {
    while (running) {
      const atMs = performance.now();
      try {
        await vault.kv('secret').read('app', { timeoutMs });
        reads++;
        lastGoodMs = atMs;
      } catch (error) {
        failures.push({ atMs, error });
      }
      await pause(pauseMs);
    }
  });
  return {
    get reads() {
      return reads;
    },
    get lastGoodMs() {
      return lastGoodMs;
    },
    failures,
    async stop() {
      running = false;
      await Promise.all(loops);
    },
  };
}

export function pause(ms: number): Promise<void> {
  return new Promise(resolve => setTimeout(resolve, ms));
}

/** Retries until the action succeeds. A new KV mount rejects requests while it upgrades itself. */
async function eventually(action: () => Promise<void>, limitMs = 20_000): Promise<void> {
  const endsMs = performance.now() + limitMs;
  for (;;) {
    try {
      await action();
      return;
    } catch (error) {
      if (performance.now() > endsMs) throw error;
      await pause(50);
    }
  }
}

/** Waits until a node is active, and returns its ID. */
export async function leaderOf(server: SessionServer): Promise<string> {
  return await waitUntil('there is a leader', async () => {
    for (const node of server.cluster.nodes) {
      if (node.pid === undefined) continue;
      const health = await plainRequest(node, 'GET', 'sys/health', { timeoutMs: 1000 }).catch(
        () => undefined,
      );
      if (health?.status === 200) return node.id;
    }
    return false;
  });
}
