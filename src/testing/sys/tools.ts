import { createHash } from 'node:crypto';
import { checkRandomBytes } from '../endpoint/check-random-bytes.ts';
import type { Core } from '../endpoint/core.ts';
import { endpoints } from '../endpoint/endpoints.ts';
import type { RouteTable } from '../endpoint/engine.ts';
import { hashAlgorithm } from '../endpoint/hash-algorithms.ts';
import type { LogicalResponse } from '../endpoint/logical-response.ts';
import { frameWarnings } from '../endpoint/parameter-warnings.ts';
import { decodeBase64 } from '../wire/go-base64.ts';
import { errorResponse } from '../wire/server-error.ts';

const hashFields = { input: 'string', algorithm: 'string', format: 'string' } as const;
// `source` belongs to the longer paths. The short one accepts and ignores it.
const randomFields = { bytes: 'int', format: 'string' } as const;

const routes = endpoints({
  'POST /sys/tools/hash': { fields: hashFields, run: ({ input }) => hash(input, input.algorithm) },
  'POST /sys/tools/hash/{urlalgorithm}': {
    fields: hashFields,
    run: ({ input, params }) => hash(input, params.urlalgorithm),
  },
  'POST /sys/tools/random': {
    fields: { ...randomFields, source: 'string' },
    run({ core, input }) {
      const response = random(core, input, 'platform', undefined);
      return input.source === undefined ? response : { ...response, warnings: frameWarnings([], ['source']) };
    },
  },
  'POST /sys/tools/random/{source}': {
    fields: randomFields,
    run({ core, input, params }) {
      const { source } = params;
      return sources.includes(source)
        ? random(core, input, source, undefined)
        : random(core, input, 'platform', source);
    },
  },
  'POST /sys/tools/random/{source}/{urlbytes}': {
    fields: randomFields,
    run: ({ core, input, params }) => random(core, input, params.source, params.urlbytes),
  },
});

/** Hashes and random bytes. */
export const toolRoutes: RouteTable = routes;

function hash(
  { input = '', format = 'hex' }: { readonly input?: string; readonly format?: string },
  algorithm = 'sha2-256',
): LogicalResponse {
  const bytes = decodeBase64(input);
  if ('badByte' in bytes)
    throw errorResponse(
      `unable to decode input as base64: illegal base64 data at input byte ${bytes.badByte}`,
    );
  if (format !== 'hex' && format !== 'base64')
    throw errorResponse(`unsupported encoding format ${format}; must be "hex" or "base64"`);
  const known = hashAlgorithm(algorithm);
  if (known === undefined || algorithm === 'none' || algorithm === 'sha1')
    throw errorResponse(`unsupported algorithm ${algorithm}`);
  return { data: { sum: createHash(known.digest).update(bytes).digest(format) } };
}

const sources: readonly string[] = ['platform', 'seal', 'all'];

function random(
  core: Core,
  { bytes = 32, format = 'base64' }: { readonly bytes?: number; readonly format?: string },
  source: string,
  inUrl: string | undefined,
): LogicalResponse {
  if (inUrl !== undefined && !/^[+-]?\d+$/.test(inUrl))
    throw errorResponse(
      `error parsing url-set byte count: strconv.Atoi: parsing ${JSON.stringify(inUrl)}: invalid syntax`,
    );
  const count = inUrl === undefined ? bytes : Number(inUrl);
  checkRandomBytes(count, core.facts);
  if (format !== 'hex' && format !== 'base64')
    throw errorResponse(`unsupported encoding format ${JSON.stringify(format)}; must be "hex" or "base64"`);
  if (!sources.includes(source))
    throw errorResponse(
      `unsupported entropy source ${JSON.stringify(source)}; must be "platform" or "seal", or "all"`,
    );
  return {
    data: { random_bytes: Buffer.from(core.random.bytes(count)).toString(format) },
    ...(source === 'seal' && {
      warnings: ['no seal/entropy augmentation available, using platform entropy source'],
    }),
  };
}
