import { spawnSync } from 'node:child_process';
import { expect, it } from 'vitest';
import { workshop } from '../certificates/tools.ts';
import { serverBinary } from '../servers/flavors.ts';
import { sharedNode } from './shared.ts';
import { target } from './target.ts';

/** `abcd`, encoded with the one-time password `ABCD`. */
const encoded = 'ICAgIA';

async function command(flags: string): Promise<[number | null, string, string]> {
  const { flavor, line } = target();
  const args = ['operator', 'generate-root', ...flags.split(' ')];
  const input = `${encoded}\n`;
  if (flavor !== undefined) {
    const { active, rootToken } = await sharedNode();
    const env = { HOME: workshop().folder, VAULT_ADDR: (await active()).address, VAULT_TOKEN: rootToken };
    const { status, stdout, stderr } = spawnSync(serverBinary(flavor), args, {
      env,
      input,
      encoding: 'utf8',
    });
    return [status, stdout, stderr];
  }
  const { launch } = await import('../../src/testing/launcher/launch.ts');
  const [out, err]: [string[], string[]] = [[], []];
  const status = await launch('vault', args, {
    env: { VAULT_FAKE_FLAVOR: line },
    input: async () => input,
    out: text => out.push(text),
    err: text => err.push(text),
    signal: async () => 'SIGTERM',
  });
  return [status, out.join(''), err.join('')];
}

const undecodable = 'Error decoding root token: error';

it.each([
  [`-tls-skip-verify -decode ${encoded} -otp ABCD`, 0, 'abcd', ''],
  ['-format=json -decode=- -otp=ABCD', 0, '{\n  "token": "abcd"\n}\n', ''],
  [`-decode=${encoded}`, 1, '', 'Missing otp: use -otp to supply it\n'],
  [
    `-decode=${encoded} -otp=ABC`,
    1,
    '',
    `${undecodable} xoring token: length of byte slices is not equivalent: 4 != 3\n`,
  ],
  [
    `-decode=${encoded}== -otp=ABCD`,
    1,
    '',
    `${undecodable} decoding base64'd token: illegal base64 data at input byte 6\n`,
  ],
])('operator generate-root %s ends with %i', { timeout: 120_000 }, async (flags, ...outcome) => {
  expect(await command(flags)).toEqual(outcome);
});
