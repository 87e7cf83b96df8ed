export interface Task {
  /** The folder of its pages, below `reference/`. */
  readonly name: string;
  readonly title: string;
  /** Matches the paths below `src/` that serve the task. */
  readonly sources: RegExp;
}

const task = (name: string, title: string, sources: RegExp): Task => ({ name, title, sources });

const errors = task('errors', 'Handle errors', /^(core\/errors|http\/errors\/|is-vault-error)/);

/** The groups of the reference, in its order. */
export const tasks: readonly Task[] = [
  task('connect', 'Connect', /^(client|routes|http\/|core\/|node\/(transport|environment|nodes-from-srv))/),
  task(
    'log-in',
    'Log in and manage tokens',
    /^(session\/|auth\/|node\/(logins|files\/(watched-)?credential)|lifecycle\/credentials|sys\/wrapping)/,
  ),
  task('secrets', 'Read and write secrets', /^(secrets\/|node\/files\/fallback)/),
  task(
    'leases',
    'Use dynamic credentials and leases',
    /^(secrets\/leases|renewal\/|engines\/(database|admin\/leases)|sys\/leases)/,
  ),
  task('encrypt', 'Encrypt and sign', /^engines\/transit/),
  task('certificates', 'Issue certificates', /^(engines\/(pki|ssh)|node\/certificates)/),
  task('any-endpoint', 'Call any endpoint', /^api\//),
  errors,
  task('test', 'Test with the fake', /^testing\//),
  task('policies', 'Write and check policies', /^(policy\/|sys\/(policies|capabilities))/),
  task('administer', 'Administer a server', /^(sys|engines)\//),
  task(
    'bootstrap',
    'Bootstrap and unseal',
    /^(lifecycle\/(config|bootstrap|keys\/migrate-seal)|cluster\/init|seal\/(unseal|keep-unsealed|migration))/,
  ),
  task(
    'keys',
    'Manage keys and root tokens',
    /^(seal\/|lifecycle\/keys|shamir\/|node\/keys|sys\/(sys-keys|rekey|rotate|generate-root))/,
  ),
  task('members', 'Change members and upgrade', /^(lifecycle\/(members|upgrade)|cluster\/|raft\/)/),
  task(
    'backups',
    'Back up and restore',
    /^(lifecycle\/(backups|snapshots|restore|rebuild)|node\/(files|bucket))/,
  ),
  task('snapshots', 'Verify and read snapshots', /^(raft\/archive|lifecycle\/snapshot-reader)/),
  task('recovery', 'Recover from a disaster', /^lifecycle\/(disaster|secret)-recovery/),
  task('monitor', 'Check and monitor a cluster', /^lifecycle\/(survey|watch)/),
  task('audit-log', 'Read the audit log', /^(node\/)?audit\//),
];

/** The task that matches the longest part of the path wins, so `secrets/leases` is not one of `secrets/`. */
export function taskOf(name: string, file: string): Task {
  if (name.endsWith('Error')) return errors;
  const matched = ({ sources }: Task): number => sources.exec(file.replace(/^src\//, ''))?.[0].length ?? 0;
  const best = tasks.reduce((best, task) => (matched(task) > matched(best) ? task : best));
  if (matched(best) === 0) throw new Error(`${name} of ${file} has no task; add it to site/tasks.ts`);
  return best;
}
