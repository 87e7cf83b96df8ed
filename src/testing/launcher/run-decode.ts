import type { Facts } from '../wire/flavor.ts';
import { type LauncherIo, LauncherProblem } from './launcher-io.ts';
import { FlagError, type ReadFlags, readFlags } from './read-flags.ts';
import { defaultAddress, getJson, tlsOptions } from './request-server.ts';
import { clientFlags } from './server-flags.ts';
import { serverEnv } from './server-options.ts';
import { statusHeaders } from './status-headers.ts';
import { storedToken } from './store-token.ts';

/** Whether the arguments are those of `operator generate-root -decode`. */
export function isDecodeCommand([command, subcommand, ...flags]: readonly string[]): boolean {
  return (
    command === 'operator' &&
    subcommand === 'generate-root' &&
    flags.some(flag => /^--?decode(?:=|$)/.test(flag))
  );
}

/** Prints the root token. Returns 1 for wrong arguments, and 2 if the status of the root generation cannot be read. */
export async function runDecode(args: readonly string[], facts: Facts, io: LauncherIo): Promise<number> {
  try {
    const { flags, lists } = readFlags(args, {
      ...clientFlags,
      format: 'string',
      decode: 'string',
      otp: 'string',
    });
    const [encoded = '', otp] = [flags.get('decode'), flags.get('otp')];
    if (!otp) throw new LauncherProblem('Missing otp: use -otp to supply it');
    const problem = await statusProblem({ flags, lists }, facts, io);
    if (problem !== undefined) {
      io.err(`${problem}\n`);
      return 2;
    }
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

/** Queries the server for how it encodes tokens, as the real command does. Only Vault 1 responds without a token. */
async function statusProblem(
  { flags, lists }: Omit<ReadFlags, 'rest'>,
  facts: Facts,
  io: LauncherIo,
): Promise<string | undefined> {
  const address = flags.get('address') ?? serverEnv(facts, io, 'ADDR');
  // Scripts for Vault 1 may decode without any server, because no token is checked.
  if (address === undefined && facts.flavor === 'vault-1.21') return undefined;
  const path = `/v1/sys/${facts.openbao ? 'generate-root-token' : 'generate-root'}/attempt`;
  const token = storedToken(facts, io);
  const namespace = flags.get('ns') ?? flags.get('namespace') ?? serverEnv(facts, io, 'NAMESPACE');
  const headers = {
    ...Object.fromEntries(statusHeaders(lists.get('header') ?? [], undefined)),
    ...(token && { 'X-Vault-Token': token }),
    ...(namespace && { 'X-Vault-Namespace': namespace }),
  };
  const failed = 'Error getting root generation status';
  try {
    const options = { ...tlsOptions(flags, facts, io), headers };
    const url = new URL(path, address ?? defaultAddress);
    const { status, body } = await getJson(url, options);
    if (status === 200) return undefined;
    const errors = [body['errors'] ?? []].flat().map(error => `* ${error}`);
    return `${failed}: Error making API request.\n\nURL: GET ${url.href}\nCode: ${status}. Errors:\n\n${errors.join('\n')}`;
  } catch (error) {
    return error instanceof LauncherProblem ? error.message : `${failed}: ${(error as Error).message}`;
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
