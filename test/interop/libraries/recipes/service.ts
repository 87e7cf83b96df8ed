/** The part of a service that the recipes leave to the reader: a session, and steady load. It runs in a child process. */
import { setTimeout } from 'node:timers/promises';
import { appRole, openSession, type Session, VaultClient } from '../../../../src/index.ts';
import { secretIdFile } from '../../../../src/node/index.ts';
import type { Lease } from '../../../../src/secrets/index.ts';
import { wrappedSecretId } from '../../../../src/session/methods/index.ts';

export interface Report {
  readonly failures: readonly string[];
  /** The users that the database named in responses. */
  readonly users: readonly string[];
  readonly queries: number;
  readonly usable: boolean;
  /** What the program has added to `notes`. */
  readonly notes: readonly unknown[];
}

interface Workload {
  readonly user: Lease<unknown>;
  /** Runs a transaction, and returns the name of the database user. */
  transaction(): Promise<string>;
  end(): Promise<unknown>;
  onQueryError?(error: unknown): void;
  readonly commands?: Record<string, () => unknown>;
}

const { VAULT_ADDR: address = '', ROLE_ID: roleId = '', SECRET_ID = '', WRAPPED_FILE } = process.env;
const secretId = WRAPPED_FILE
  ? wrappedSecretId({ wrappingToken: secretIdFile(WRAPPED_FILE), role: 'app' })
  : SECRET_ID;
export const notes: unknown[] = [];
export const session: Session = await openSession(
  new VaultClient({ address }),
  appRole({ roleId, secretId }),
);
process.once('disconnect', () => process.exit(1));

/** Each library has 10 connections by default, so transactions are always queued. */
const concurrency = 14;

/** Keeps the pool full, and responds to each command of the test with a report. */
export function serve({ user, transaction, end, onQueryError, commands }: Workload): void {
  const failures: string[] = [];
  const users = new Set<string>();
  let queries = 0;
  let running = true;
  const loops = Array.from({ length: concurrency }, async () => {
    while (running) {
      try {
        users.add(await transaction());
        queries++;
      } catch (error) {
        failures.push(String(error));
        onQueryError?.(error);
        await setTimeout(500);
      }
    }
  });
  const all: Workload['commands'] = {
    ...commands,
    report() {},
    forgetFailures: () => failures.splice(0),
    rotate: () => session.login(),
    async close() {
      running = false;
      await Promise.all(loops);
      await end();
      await session.close();
    },
  };
  const report = (): Report => ({ failures, users: [...users], queries, usable: user.usable, notes });
  process.on('message', async (command: string) => {
    await all[command]();
    process.send?.(report());
  });
  process.send?.(report());
}
