import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { chownSync, copyFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { waitUntil } from '../../../servers/index.ts';
import { createDoomedFolder, removeDoomedFolder } from '../../../servers/reaper.ts';
import { freeHost } from '../start-gateway.ts';
import { supervisor } from '../start-proxies.ts';

const uid = 60_000;
/** As root, sshd would need a system account. So it runs as a user who exists only in a private mount namespace. */
const asTestUser = [
  ...['--mount', '--propagation', 'private', 'sh', '-c'],
  `mount --bind passwd /etc/passwd && exec setpriv --reuid ${uid} --regid ${uid} --clear-groups "$0" "$@"`,
];

/** Starts OpenSSH's server and `ssh -D` on loopback. Returns the host of a proxy that leads only to `permitted`. */
export async function startSsh(
  permitted: readonly string[],
  defer: (stop: () => unknown) => void,
): Promise<string> {
  const cwd = createDoomedFolder();
  defer(() => removeDoomedFolder(cwd));
  writeFileSync(join(cwd, 'passwd'), `tunnel:*:${uid}:${uid}::${cwd}:/bin/false\n`);
  chownSync(cwd, uid, uid);
  const options = { cwd, env: { PATH: process.env['PATH'] } };
  const start = async (ready: string, ...command: string[]): Promise<void> => {
    const child = spawn('sh', ['-c', supervisor, 'sh', 'unshare', ...asTestUser, ...command], options);
    const exited = once(child, 'exit');
    defer(() => child.stdin.end() && exited);
    let log = '';
    child.stderr.on('data', text => {
      log += text;
    });
    await waitUntil(ready, () => log.includes(ready)).catch(cause => {
      throw new Error(`${command[0]} did not start:\n${log}`, { cause });
    });
  };

  const [server, proxy, sshd] = [await freeHost(), await freeHost(), join(cwd, 'sshd')];
  // CI unpacks sshd into a folder that only root can read.
  copyFileSync(execFileSync('sh', ['-c', 'command -v sshd'], { encoding: 'utf8' }).trim(), sshd);
  execFileSync('unshare', [...asTestUser, 'ssh-keygen', '-t', 'ed25519', '-N', '', '-f', 'key'], options);
  writeFileSync(
    join(cwd, 'sshd_config'),
    `ListenAddress ${server}
    HostKey ${cwd}/key
    AuthorizedKeysFile ${cwd}/key.pub
    AuthenticationMethods publickey
    StrictModes no
    PidFile none
    MaxSessions 0
    PermitOpen ${permitted.join(' ')}\n`,
  );
  await start('Server listening', sshd, '-De', '-f', 'sshd_config');
  const flags =
    '-vN -F none -i key -o BatchMode=yes -o StrictHostKeyChecking=accept-new -o UserKnownHostsFile=hosts';
  await start('Entering interactive session', 'ssh', ...flags.split(' '), '-D', proxy, `ssh://${server}`);
  return proxy;
}
