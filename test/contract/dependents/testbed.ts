import { startInfluxStandIn } from '../../servers/start-influx-stand-in.ts';
import { RawClient } from '../raw-client.ts';
import { type ReadySubject, startReady } from '../shared.ts';

/** A server of its own, and a database whose users show whether a lease was really revoked. */
export interface Testbed {
  readonly subject: ReadySubject;
  readonly root: RawClient;
  readonly users: ReadonlySet<string>;
  /** Mounts a database engine with the role `app`, whose leases last four hours. */
  mountDatabase(admin: RawClient, path: string): Promise<void>;
  /** Moves a mount, and waits for the result. */
  move(admin: RawClient, from: string, to: string): Promise<string>;
  stop(): Promise<void>;
}

export async function startTestbed(): Promise<Testbed> {
  const subject = await startReady({ storage: 'inmem' });
  const influx = subject.fake ? undefined : await startInfluxStandIn();
  const usersOfFake = new Set<string>();
  subject.fake?.onDatabaseUser(({ type, username }) => {
    if (type === 'create') usersOfFake.add(username);
    if (type === 'revoke') usersOfFake.delete(username);
  });
  return {
    subject,
    root: new RawClient(subject),
    users: influx?.users ?? usersOfFake,
    async mountDatabase(admin, path) {
      await admin.write(`sys/mounts/${path}`, { type: 'database' });
      await admin.write(`${path}/config/influx`, {
        plugin_name: 'influxdb-database-plugin',
        allowed_roles: 'app',
        host: '127.0.0.1',
        port: influx?.port ?? 0,
        username: 'root',
        password: 'root',
        connect_timeout: '60s',
      });
      await admin.write(`${path}/roles/app`, {
        db_name: 'influx',
        creation_statements: `CREATE USER "{{username}}" WITH PASSWORD '{{password}}'`,
        default_ttl: '4h',
      });
    },
    async move(admin, from, to) {
      const id = (await admin.write('sys/remount', { from, to })).data['migration_id'];
      return await subject.eventually(`the move of ${from} has finished`, async () => {
        const { data } = await admin.read(`sys/remount/status/${id}`);
        const { status } = data['migration_info'] as { status: string };
        return status !== 'in-progress' && status;
      });
    },
    async stop() {
      await subject.stop();
      await influx?.[Symbol.asyncDispose]();
    },
  };
}
