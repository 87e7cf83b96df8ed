import type { Facts } from '../wire/flavor.ts';
import { type LauncherIo, LauncherProblem } from './launcher-io.ts';
import { FlagError, readFlags } from './read-flags.ts';
import { clientFlags } from './server-flags.ts';
import { serverEnv } from './server-options.ts';

/** Whether the arguments are those of `operator generate-root -decode`. */
export function asksToDecode([command, subcommand, ...flags]: readonly string[]): boolean {
  return (
    command === 'operator' &&
    subcommand === 'generate-root' &&
    flags.some(flag => /^--?decode(?:=|$)/.test(flag))
  );
}

/** Prints the root token. The real command first asks the server how it encodes tokens; the fake has only one way. */
export async function runDecode(args: readonly string[], facts: Facts, io: LauncherIo): Promise<number> {
  try {
    const { flags } = readFlags(args, { ...clientFlags, format: 'string', decode: 'string', otp: 'string' });
    const [encoded = '', otp] = [flags.get('decode'), flags.get('otp')];
    if (!otp) throw new LauncherProblem('Missing otp: use -otp to supply it');
    const token = decode(encoded === '-' ? (await io.input()).trim() : encoded, Buffer.from(otp));
    const asJson = (flags.get('format') ?? serverEnv(facts, io, 'FORMAT')) === 'json';
    io.out(asJson ? `${JSON.stringify({ token }, null, 2)}\n` : token);
    return 0;
  } catch (error) {
    if (!(error instanceof LauncherProblem || error instanceof FlagError)) throw error;
    io.err(`${error.message}\n`);
    return 1;
  }
}

function decode(encoded: string, otp: Buffer): string {
  const badByte = encoded.search(/[^A-Za-z0-9+/]/);
  if (badByte >= 0)
    throw undecodable(`decoding base64'd token: illegal base64 data at input byte ${badByte}`);
  const bytes = Buffer.from(encoded, 'base64');
  if (bytes.length !== otp.length)
    throw undecodable(
      `xoring token: length of byte slices is not equivalent: ${bytes.length} != ${otp.length}`,
    );
  return Buffer.from(bytes.map((byte, at) => byte ^ otp.readUInt8(at))).toString();
}

function undecodable(step: string): LauncherProblem {
  return new LauncherProblem(`Error decoding root token: error ${step}`);
}
