import { spawn } from 'node:child_process';
import { mkdirSync, mkdtempSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { buildSync } from 'esbuild';
import { onTestFinished } from 'vitest';
import { startHttpStandIn } from '../../../support/logins/http-stand-in.ts';
import { containerScript } from './container.ts';
import type { HelmRelease } from './helm-release.ts';

const sources = fileURLToPath(new URL('../../../../src/', import.meta.url));
const alias = Object.fromEntries(
  ['', '/lifecycle', '/node'].map(path => [`@org/vault-lifecycle${path}`, join(sources, path, 'index.ts')]),
);
alias['@org/vault-lifecycle/auth/methods'] = join(sources, 'session/methods/index.ts');

export interface ProgramOptions {
  /** The JWT of the program's service account. */
  readonly jwt?: string;
  /** Runs it outside the cluster, where only the forwarded ports can be reached. */
  readonly onLaptop?: boolean;
  readonly args?: readonly string[];
}

export interface RunningProgram {
  output(): string;
  /** Resolves with the output if the program exits with 0, and rejects with it otherwise. */
  readonly ended: Promise<string>;
  stop(): void;
}

/** Runs these modules one after the other in a process that is set up like a pod. They share values through globals. */
export async function startProgram(
  release: HelmRelease,
  modules: readonly string[],
  { jwt, onLaptop = false, args = [] }: ProgramOptions = {},
): Promise<RunningProgram> {
  const folder = mkdtempSync(join(release.folder, 'program-'));
  // A pod's files do not outlast it.
  const cwd = join(onLaptop ? release.folder : folder, 'home');
  mkdirSync(join(cwd, 'tls'), { recursive: true });
  writeFileSync(join(cwd, 'tls/ca.crt'), release.authority.caPem);
  const imports = modules.map((code, index) => {
    writeFileSync(join(folder, `${index}.ts`), `${code}\nexport {};`);
    return `await import('./${index}.ts');`;
  });
  const outfile = join(folder, 'program.mjs');
  const stdin = { contents: imports.join('\n'), resolveDir: folder };
  buildSync({ stdin, outfile, alias, bundle: true, format: 'esm', platform: 'node', target: 'node26' });

  const commands = await startHttpStandIn(async ({ body }) => [
    200,
    await kubectl(release, JSON.parse(body)),
  ]);
  const forward = `const line = process.argv.slice(2).join(' ');
    const input = line.endsWith('-f -') ? require('node:fs').readFileSync(0, 'utf8') : '';
    fetch('${commands.address}', { method: 'POST', body: JSON.stringify({ line, input }) })
    .then(response => response.json())
    .then(({ stdout, code }) => process.stdout.write(stdout, () => process.exit(code)));`;
  writeFileSync(join(folder, 'kubectl'), `#!${process.execPath}\n${forward}\n`, { mode: 0o755 });

  const script = containerScript(process.execPath, {
    folder,
    hostname: 'client',
    hosts: onLaptop ? release.laptopHosts : release.hosts,
    serviceAccount: release.serviceAccount(jwt),
  });
  const env = { PATH: `${folder}:${process.env['PATH']}`, ...(!onLaptop && release.apiEnv) };
  const child = spawn(script, [outfile, ...args], { cwd, env, stdio: ['ignore', 'pipe', 'pipe'] });
  const stop = (): void => void child.kill();
  onTestFinished(stop);
  let output = '';
  for (const stream of [child.stdout, child.stderr])
    stream.setEncoding('utf8').on('data', text => {
      output += text;
    });
  const ended = new Promise<string>((resolve, reject) => {
    child.once('error', reject);
    child.once('close', code => (code === 0 || child.killed ? resolve(output) : reject(new Error(output))));
  }).finally(() => commands[Symbol.asyncDispose]());
  return { output: () => output, ended, stop };
}

/** Stands in for the commands that the manual uses. Any other command fails. */
async function kubectl(
  release: HelmRelease,
  { line, input }: { readonly line: string; readonly input: string },
): Promise<{ readonly stdout: string; readonly code: number }> {
  // Without a namespace, kubectl would act on the pods and volumes of the same name in the caller's own.
  const [, command] = /^-n vault (.+)$/.exec(line) ?? [];
  if (command === undefined) return { stdout: `no namespace: ${line}`, code: 1 };
  if (command === 'get statefulset/vault -o jsonpath={.spec.updateStrategy.type}')
    return { stdout: 'OnDelete', code: 0 };
  const secret = release.appliedSecrets.get(/^get secret (\S+) -o json$/.exec(command)?.[1] ?? '');
  if (secret !== undefined) return { stdout: secret, code: 0 };
  const [, volume] = /^delete pvc data-(\S+) --wait=false$/.exec(command) ?? [];
  const [, pod] = /^delete pod (\S+)$/.exec(command) ?? [];
  if (command === 'apply --server-side -f -')
    release.appliedSecrets.set(JSON.parse(input).metadata.name, input);
  else if (volume !== undefined) release.deleteVolume(volume);
  else if (pod !== undefined) await release.deletePod(pod);
  else return { stdout: `unknown command: ${command}`, code: 1 };
  return { stdout: '', code: 0 };
}
