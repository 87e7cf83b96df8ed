import { createHash } from 'node:crypto';
import { checkRandomBytes } from '../../endpoint/check-random-bytes.ts';
import { endpoints } from '../../endpoint/endpoints.ts';
import type { Call, RouteTable } from '../../endpoint/engine.ts';
import { hashAlgorithm } from '../../endpoint/hash-algorithms.ts';
import type { LogicalResponse } from '../../endpoint/logical-response.ts';
import { goQuote } from '../../wire/go-quote.ts';
import { errorResponse } from '../../wire/server-error.ts';
import { decodeInput, replacedByPath } from './request-input.ts';

const sources = new Set(['platform', 'seal', 'all']);

interface RandomInput {
  readonly bytes?: number;
  readonly format?: string;
}

/** Random bytes. One segment after `random` is a source or a length, two are both. */
function random(call: Call<RandomInput>, first: string, second: string): LogicalResponse {
  const { input, core } = call;
  const isSource = second !== '' || sources.has(first);
  const source = isSource ? first || 'platform' : 'platform';
  const count = isSource ? second : first;
  const bytes = count === '' ? (input.bytes ?? 32) : parseCount(count);
  checkRandomBytes(bytes, core.facts);
  const { format = 'base64' } = input;
  if (format !== 'hex' && format !== 'base64') {
    throw errorResponse(`unsupported encoding format ${goQuote(format)}; must be "hex" or "base64"`);
  }
  if (!sources.has(source)) {
    throw errorResponse(
      `unsupported entropy source ${goQuote(source)}; must be "platform" or "seal", or "all"`,
    );
  }
  const generated = core.random.bytes(bytes);
  const warnings =
    source === 'seal' ? ['no seal/entropy augmentation available, using platform entropy source'] : [];
  return {
    data: { random_bytes: format === 'hex' ? Buffer.from(generated).toString('hex') : generated.toBase64() },
    warnings: [...warnings, ...replacedByPath(call, 'source', 'urlbytes')],
  };
}

function parseCount(text: string): number {
  if (!/^[+-]?\d+$/.test(text)) {
    throw errorResponse(
      `error parsing url-set byte count: strconv.Atoi: parsing ${goQuote(text)}: invalid syntax`,
    );
  }
  return Number(text);
}

interface HashInput {
  readonly input?: string;
  readonly algorithm?: string;
  readonly format?: string;
}

function hash(call: Call<HashInput>, urlAlgorithm: string): LogicalResponse {
  const { input } = call;
  if (input.input === undefined) throw errorResponse('input missing');
  const bytes = decodeInput(input.input);
  const name = urlAlgorithm || (input.algorithm ?? 'sha2-256');
  const { format = 'hex' } = input;
  if (format !== 'hex' && format !== 'base64') {
    throw errorResponse(`unsupported encoding format ${format}; must be "hex" or "base64"`);
  }
  const algorithm = hashAlgorithm(name);
  if (algorithm === undefined || name === 'none' || name === 'sha1') {
    throw errorResponse(`unsupported algorithm ${name}`);
  }
  const sum = createHash(algorithm.digest).update(bytes).digest(format);
  return { data: { sum }, warnings: replacedByPath(call, 'urlalgorithm') };
}

const hashFields = {
  input: 'string',
  algorithm: 'string',
  format: 'string',
  urlalgorithm: 'string',
} as const;
const randomFields = { bytes: 'int', format: 'string', source: 'string', urlbytes: 'string' } as const;

/** Operations that need no key. */
export const digestRoutes: RouteTable = endpoints({
  'POST /{+transit}/random': { fields: randomFields, run: call => random(call, '', '') },
  'POST /{+transit}/random/{source}': {
    fields: randomFields,
    run: call => random(call, call.params.source, ''),
  },
  'POST /{+transit}/random/{source}/{urlbytes}': {
    fields: randomFields,
    run: call => random(call, call.params.source, call.params.urlbytes),
  },
  'POST /{+transit}/hash': { fields: hashFields, run: call => hash(call, '') },
  'POST /{+transit}/hash/{urlalgorithm}': {
    fields: hashFields,
    run: call => hash(call, call.params.urlalgorithm),
  },
});
