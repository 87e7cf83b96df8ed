import { type Facts, factsOf, flavors } from '../wire/flavor.ts';
import { calledAs } from './flavor-of-name.ts';
import { type LauncherIo, LauncherProblem } from './launcher-io.ts';
import { isDecodeCommand, runDecode } from './run-decode.ts';
import { runLink } from './run-link.ts';
import { findRealCli, runRealCli } from './run-real-cli.ts';
import { runServer } from './run-server.ts';
import { runStatus } from './run-status.ts';
import { versionText } from './version-text.ts';

/**
 * Runs `vault` or `bao` with these arguments, as far as the fake supports them. `path` is the name of the command,
 * which decides between the two. Returns the exit code.
 */
export async function launch(path: string, args: readonly string[], io: LauncherIo): Promise<number> {
  const called = calledAs(path, io.env);
  if ('problem' in called) {
    io.err(`${called.problem}\n`);
    return 1;
  }
  const facts = factsOf(called.flavor);
  const [command = '', ...rest] = args;
  if (called.guessed && command !== 'link') {
    io.err(
      `vault-fake: running as ${called.flavor}, because your package manager hides the name of the command. ` +
        'To choose, set VAULT_FAKE_FLAVOR or use the commands that "npx @org/vault-lifecycle link FOLDER" writes.\n',
    );
  }
  if (isDecodeCommand(args)) return await runDecode(rest.slice(1), facts, io);
  try {
    switch (command) {
      case 'version':
      case '-version':
      case '--version':
      case '-v':
        io.out(`${versionText(facts)}\n`);
        return 0;
      case 'server':
        return await runServer(rest, facts, io);
      case 'status':
        return await runStatus(rest, facts, io);
      case 'link':
        return runLink(rest, path, io);
      case '':
      case '-h':
      case '-help':
      case '--help':
        io.out(usage(called.name));
        return command === '' ? 127 : 0;
      default:
        return await runOtherCommand(called.name, args, facts, io);
    }
  } catch (error) {
    if (!(error instanceof LauncherProblem)) throw error;
    io.out(`${error.message}\n`);
    return 1;
  }
}

/** Under the name of a real CLI, the fake must not hide it. */
async function runOtherCommand(
  name: string,
  args: readonly string[],
  facts: Facts,
  io: LauncherIo,
): Promise<number> {
  const hidesCli = name === 'vault' || name === 'bao';
  const file = hidesCli ? findRealCli(name, args, io.env) : undefined;
  if (file !== undefined) return await runRealCli(file, args, io);
  const cli = hidesCli ? name : facts.openbao ? 'bao' : 'vault';
  const advice = hidesCli
    ? `, and no other "${cli}" is on the PATH; install the real CLI, and run it`
    : `; run the real ${cli} CLI`;
  io.err(
    `vault-fake: the fake has no command "${args[0]}"${advice} with ${cli.toUpperCase()}_ADDR set to the fake\n`,
  );
  return 1;
}

function usage(name: string): string {
  return `Usage: ${name} <command> [args]

A fake Vault or OpenBao server for tests.

Commands:
    link       Write the commands "vault" and "bao" into a folder
    operator   Decode a root token: generate-root -decode=TOKEN -otp=OTP
    server     Start a server: -dev, -dev-three-node, or -config=FILE
    status     Print seal and HA status
    version    Print the version

Linked as "vault" it is Vault 1.21, as "bao" OpenBao 2.7; VAULT_FAKE_FLAVOR overrides.
Its values: ${flavors.join(', ')}.
VAULT_FAKE_FIXTURE names a JSON file that a dev server applies before it is ready.
A linked command passes any other command on to the real CLI of its name on the PATH.
`;
}
