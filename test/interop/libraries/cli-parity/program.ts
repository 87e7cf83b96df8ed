/** The package's side of a row. It is a process of its own, because Node reads some variables only when it starts. */
import { readFileSync } from 'node:fs';
import { VaultClient } from '../../../../src/index.ts';
import { saveSnapshot } from '../../../../src/lifecycle/index.ts';
import { fileSink, fromEnv } from '../../../../src/node/index.ts';

export type Operation = 'read' | 'write' | 'list' | 'login' | 'revoke' | 'snapshot';

/** The secret to write, the token to revoke, and the file for the snapshot. */
export interface Job {
  readonly id: string;
  readonly token: string;
  readonly file: string;
  readonly leaderTimeoutMs: number | undefined;
}

/** Whether a client claims success, and its output or error. */
export interface Report {
  readonly ok: boolean;
  readonly text: string;
}

const job: Job = JSON.parse(process.argv[2] as string);
const flag = (name: string): string | undefined =>
  process.argv.find(word => word.startsWith(`-${name}=`))?.slice(name.length + 2);
const parsed = <Value>(name: string, parse: (text: string) => Value): Value | undefined =>
  flag(name) === undefined ? undefined : parse(flag(name) as string);
const options = {
  address: flag('address'),
  namespace: flag('namespace'),
  headers: parsed('header', text => Object.fromEntries([text.split('=')])),
  tls: {
    ca: parsed('ca-cert', readFileSync),
    cert: parsed('client-cert', readFileSync),
    key: parsed('client-key', readFileSync),
    servername: flag('tls-server-name'),
    insecureSkipVerify: parsed('tls-skip-verify', text => text === 'true'),
  },
};
const calls: Record<Operation, (vault: VaultClient) => Promise<unknown>> = {
  read: vault => vault.kv('secret').read('greeting'),
  write: vault => vault.write(`plain/${job.id}`, { id: job.id }),
  list: vault => vault.kv('secret').list(''),
  login: async vault => (await vault.auth.approle().login({ roleId: 'app', secretId: 'sesame' })).accessor,
  revoke: vault => vault.auth.token.revoke(job.token),
  snapshot: vault =>
    saveSnapshot(vault, fileSink(job.file), { leaderTimeoutMs: job.leaderTimeoutMs }).then(() => {}),
};

const reports = Object.entries(calls).map(async ([name, call]): Promise<[string, Report]> => {
  try {
    return [
      name,
      { ok: true, text: JSON.stringify(await call(new VaultClient(fromEnv(process.env, options)))) ?? '' },
    ];
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    return [name, { ok: false, text: `${code}: ${message}` }];
  }
});
process.stdout.write(JSON.stringify(Object.fromEntries(await Promise.all(reports))));
