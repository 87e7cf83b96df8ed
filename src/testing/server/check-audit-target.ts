import type { Facts } from '../wire/flavor.ts';
import { DurationError, fieldSeconds } from '../wire/go-duration.ts';
import { goQuote } from '../wire/go-quote.ts';
import { errorResponse, multiError } from '../wire/server-error.ts';
import { UnsupportedByFake } from '../wire/unsupported.ts';

type Options = Readonly<Record<string, string>>;

const notCreated = 'unable to create new audit backend';
const notTested = 'audit backend failed test message';

/** The fake connects to nothing. It rejects the options with which no server could connect. */
export function checkSocketOptions(options: Options, facts: Facts): void {
  const { openbao } = facts;
  // Only Vault treats an empty option as absent.
  const option = (name: string, absent: string): string =>
    openbao ? (options[name] ?? absent) : options[name] || absent;
  const { address } = options;
  if (address === undefined)
    throw errorResponse(
      openbao ? 'address is required' : `${notCreated}: "address" is required: invalid configuration`,
    );
  if (address === '' && !openbao)
    throw errorResponse(`${notCreated}: "address" cannot be empty: invalid configuration`);
  const network = option('socket_type', 'tcp');
  const problem = dialProblem(network, address, timeoutSeconds(option('write_timeout', '2s'), facts));
  if (problem === undefined || options['skip_test'] === 'true') return;
  if (openbao) throw errorResponse(`${notTested}: ${multiError(problem, problem)}`);
  const attempt = `error connecting to ${goQuote(network)} address ${goQuote(address)}: ${problem}`;
  throw errorResponse(
    `${notTested}: error writing to socket ${goQuote(address)}: ${multiError(attempt, attempt)}`,
  );
}

function timeoutSeconds(text: string, { openbao }: Facts): number {
  try {
    return fieldSeconds(text);
  } catch (error) {
    if (!(error instanceof DurationError)) throw error;
    const start = openbao ? '' : `${notCreated}: unable to parse max duration: invalid parameter: `;
    throw errorResponse(start + error.message);
  }
}

function dialProblem(network: string, address: string, seconds: number): string | undefined {
  if (!/^((tcp|udp)[46]?|unix(gram|packet)?)$/.test(network))
    return `${`dial ${network}`.trim()}: unknown network ${network}`;
  if (address === '') return `dial ${network}: missing address`;
  if (!network.startsWith('unix') && !address.includes(':'))
    return `dial ${network}: address ${address}: missing port in address`;
  return seconds > 0 ? undefined : `dial ${network} ${address}: i/o timeout`;
}

/** The server's messages for invalid values quote Go's parsers, which the fake does not have. */
export function checkHttpOptions({ uri, headers = '{}' }: Options): void {
  if (uri === undefined) throw errorResponse('uri is required');
  if (!/^(https?|env|file):\/\/./i.test(uri))
    throw new UnsupportedByFake('an http audit device whose uri is not an HTTP URL');
  if (!/^(env|file):\/\//.test(headers) && !isHeaderMap(headers))
    throw new UnsupportedByFake('an http audit device whose headers are not a JSON object of lists');
}

function isHeaderMap(text: string): boolean {
  try {
    const parsed: unknown = JSON.parse(text);
    return typeof parsed === 'object' && Object.values(parsed ?? {}).every(Array.isArray);
  } catch (error) {
    if (error instanceof SyntaxError) return false;
    throw error;
  }
}
