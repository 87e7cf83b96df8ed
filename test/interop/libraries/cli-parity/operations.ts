/** What the command and the package do in every row, and how each effect is checked without either of them. */
import { execFile } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { join } from 'node:path';
import { serverBinary } from '../../../servers/flavors.ts';
import { run } from '../../../servers/run-command.ts';
import type { Job, Operation, Report } from './program.ts';
import type { Server } from './testbed.ts';

export type Outcome = 'works' | 'fails' | 'false success';

export interface Shell {
  readonly cwd: string;
  readonly env: NodeJS.ProcessEnv;
  readonly flags?: readonly string[];
}

interface Definition {
  command(job: Job): string;
  hasEffect(output: string, job: Job, request: Server['request']): boolean | Promise<boolean>;
}

const definitions: Record<Operation, Definition> = {
  read: {
    command: () => 'read FLAGS secret/data/greeting',
    hasEffect: output => output.includes('good-morning'),
  },
  write: {
    command: ({ id }) => `write FLAGS plain/${id} id=${id}`,
    hasEffect: async (_, { id }, request) => (await request('GET', `plain/${id}`)).text.includes(id),
  },
  list: { command: () => 'list FLAGS secret/metadata', hasEffect: output => output.includes('greeting') },
  login: {
    command: () => 'write FLAGS -field=token_accessor auth/approle/login role_id=app secret_id=sesame',
    async hasEffect(output, _, request) {
      const accessor = output.replaceAll('"', '').trim();
      return (await request('POST', 'auth/token/lookup-accessor', { accessor })).text.includes(
        'approle/login',
      );
    },
  },
  revoke: {
    command: ({ token }) => `token revoke FLAGS ${token}`,
    hasEffect: async (_, { token }, request) =>
      (await request('POST', 'auth/token/lookup', { token })).text.includes('bad token'),
  },
  snapshot: {
    command: ({ file }) => `operator raft snapshot save FLAGS ${file}`,
    hasEffect: (_, { file }) => isSnapshot(file),
  },
};

export const operations = Object.keys(definitions) as readonly Operation[];

export async function isSnapshot(file: string): Promise<boolean> {
  const { code, output } = await run('tar', ['-tzf', file]);
  return code === 0 && output.includes('SHA256SUMS.sealed');
}

/** Runs every operation with one client. The errors are those of the operations that fail. */
export async function runOperations(
  client: 'command' | 'package',
  { cluster, request }: Server,
  shell: Shell,
  leaderTimeoutMs?: number,
): Promise<{ outcomes: Record<Operation, Outcome>; errors: string[] }> {
  const id = randomUUID();
  const { text } = await request('POST', 'auth/token/create', { policies: ['default'] });
  const job: Job = {
    id,
    token: JSON.parse(text).auth.client_token,
    file: join(cluster.folder, `${id}.snap`),
    leaderTimeoutMs,
  };
  const { flags = [] } = shell;
  const program =
    client === 'package' &&
    (await execute(process.execPath, ['program.mjs', JSON.stringify(job), ...flags], shell));
  if (program && !program.ok) throw new Error(`the program crashed: ${program.text}`);
  const errors: string[] = [];
  const outcomes = operations.map(async (name): Promise<[Operation, Outcome]> => {
    const { command, hasEffect } = definitions[name];
    const args = command(job)
      .split(' ')
      .flatMap(word => (word === 'FLAGS' ? flags : word));
    const report: Report = program
      ? JSON.parse(program.text)[name]
      : await execute(serverBinary(cluster.flavor.id), args, shell);
    if (report.ok) return [name, (await hasEffect(report.text, job, request)) ? 'works' : 'false success'];
    errors.push(`${name}: ${report.text.replaceAll(/\s+/g, ' ')}`);
    return [name, 'fails'];
  });
  return { outcomes: Object.fromEntries(await Promise.all(outcomes)) as Record<Operation, Outcome>, errors };
}

/** Runs a command in a private mount namespace, whose system store has only the CA in `SYSTEM_CA`. */
const withSystemCa = [
  ...['unshare', '--mount', '--propagation', 'private', 'sh', '-c'],
  'mount -t tmpfs tmpfs /etc/ssl/certs && cp "$SYSTEM_CA" /etc/ssl/certs/ca-certificates.crt && exec "$0" "$@"',
];

export function execute(file: string, args: readonly string[], shell: Shell): Promise<Report> {
  const [program = file, ...rest] = [...(shell.env['SYSTEM_CA'] ? withSystemCa : []), file, ...args];
  return new Promise((resolve, reject) => {
    execFile(
      program,
      rest,
      { ...shell, timeout: 100_000, killSignal: 'SIGKILL' },
      (error, stdout, stderr) => {
        if (error === null) resolve({ ok: true, text: stdout });
        else if (typeof error.code === 'number') resolve({ ok: false, text: stderr });
        // The error's own message quotes the arguments, which contain a token.
        else reject(new Error(`${file} ${args[0]} ended with ${error.signal ?? error.code}`));
      },
    );
  });
}
