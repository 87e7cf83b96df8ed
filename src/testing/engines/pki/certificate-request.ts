import { isIP } from 'node:net';
import { domainToASCII } from 'node:url';
import type { Call } from '../../endpoint/engine.ts';
import type { InputOf } from '../../endpoint/fields.ts';
import { unusedInput } from '../../endpoint/unused-fields.ts';
import { requireDefaults, splitList, withZeroes } from '../../engine-parts/settings.ts';
import type { Facts } from '../../wire/flavor.ts';
import { goQuote } from '../../wire/go-quote.ts';
import { goDuration } from '../../wire/go-time.ts';
import { errorResponse, multiErrorResponse } from '../../wire/server-error.ts';
import { timeProblem } from '../../wire/time-problem.ts';
import { UnsupportedByFake } from '../../wire/unsupported.ts';
import { urlProblem } from '../../wire/url-problem.ts';
import type { AlternativeNames } from '../../x509/names.ts';

export const requestFields = {
  common_name: 'string',
  alt_names: 'string',
  not_after: 'string',
  format: 'string',
  private_key_format: 'string',
  ip_sans: 'comma-strings',
  uri_sans: 'comma-strings',
  exclude_cn_from_sans: 'bool',
  remove_roots_from_chain: 'bool',
  ttl: 'duration',
} as const;

export type RequestInput = InputOf<typeof requestFields>;

const unsupportedFields = {
  not_before: 'string',
  serial_number: 'string',
  key_ref: 'string',
  skid: 'string',
  other_sans: 'comma-strings',
  key_usage: 'comma-strings',
  ext_key_usage: 'comma-strings',
  permitted_dns_domains: 'comma-strings',
  excluded_dns_domains: 'comma-strings',
  use_pss: 'bool',
  use_csr_values: 'bool',
} as const;

export function checkRequest(call: Call<RequestInput>): void {
  requireDefaults(call, unusedInput(call, unsupportedFields), withZeroes(unsupportedFields, {}));
  if (!['pem', 'der', 'pem_bundle'].includes(call.input.format ?? 'pem')) {
    throw errorResponse('the "format" path parameter must be "pem", "der", or "pem_bundle"');
  }
}

export function checkKeyType(keyType: string | undefined, { flavor }: Facts): void {
  if (keyType === 'mldsa' && flavor === 'openbao-2.7') throw new UnsupportedByFake('a PKI key of type mldsa');
}

/** Servers check the size of the hash only for RSA. */
export function checkHashBits(keyType: string, bits: number, { openbao }: Facts): void {
  if (keyType === 'rsa' && ![0, 256, 384, 512].includes(bits))
    throw errorResponse(`unsupported hash signature algorithm${openbao ? '' : ' for keyType rsa'}: ${bits}`);
}

function toAscii(name: string): string {
  return /^[ -~]*$/.test(name) ? name : domainToASCII(name);
}

function isHostname(name: string): boolean {
  return toAscii(name)
    .replace(/^\*\./, '')
    .replace(/\.$/, '')
    .split('.')
    .every(label => /^(?!-)[a-z\d-]+(?<!-)$/i.test(label));
}

/** Also accepts a wildcard in the first label, if the text on each side of it is a valid label by itself. */
export function isHostPattern(name: string): boolean {
  return isHostname(name.replace(/^([^.*]*)(?<!-)\*(?!-)/, '$1x'));
}

/** Whether a host name has an empty label. OpenBao 2.7 counts a trailing dot as one. */
export function hasEmptyLabel(host: string, { flavor }: Facts): boolean {
  return /^\.|\.\./.test(host) || (flavor === 'openbao-2.7' && host.endsWith('.'));
}

/** DNS limits a name to 253 characters, and each of its labels to 63. */
export function isTooLong(host: string): boolean {
  const ascii = toAscii(host).replace(/\.$/, '');
  return ascii.length > 253 || ascii.split('.').some(label => label.length > 63);
}

/**
 * The alternative names of a request, or of its CSR. Servers drop a name that is neither a host nor an email address,
 * unless it is a SAN of the CSR.
 */
export function namesOf(
  { input, core }: Call<RequestInput>,
  commonName: string,
  csr?: AlternativeNames,
): AlternativeNames {
  const { openbao, vault2 } = core.facts;
  const { names, ips, uris } = csr ?? {
    // OpenBao does not trim them, so it drops a name that follows a blank.
    names: openbao ? (input.alt_names ?? '').split(',') : splitList(input.alt_names),
    ips: input.ip_sans ?? [],
    uris: input.uri_sans ?? [],
  };
  const wrong = ips.find(ip => !isIP(ip));
  if (wrong !== undefined) throw errorResponse(`the value "${wrong}" is not a valid IP address`);
  const uri = uris.find(uri => urlProblem(uri));
  if (uri !== undefined)
    throw errorResponse(`the provided URI Subject Alternative Name ${goQuote(uri)} is not a valid URI`);
  const own = input.exclude_cn_from_sans ? [] : [commonName];
  const all = csr ? own : [...own, ...names];
  const invalid = all.find(
    name => !name.includes('@') && (hasEmptyLabel(name, core.facts) || isTooLong(name)),
  );
  if (invalid !== undefined)
    throw errorResponse(`idna: invalid label "${invalid.split('.').find(isTooLong) ?? invalid}"`);
  const labels = all.flatMap(name => (name.includes('@') ? [] : name.split('.')));
  // Punycode has only letters and digits after its last hyphen.
  const undecodable = labels.find(label => /^xn--.*[^a-zA-Z\d-][^-]*$/.test(label));
  if (undecodable !== undefined) throw errorResponse(`idna: invalid label "${undecodable.slice(4)}"`);
  const isHost = vault2 ? isHostPattern : isHostname;
  const dropped = names.find(name => name === '*' || (!name.includes('@') && !isHost(name)));
  if (vault2 && !csr && dropped !== undefined)
    throw errorResponse(
      `subject alternate name ${dropped} is not a valid DNS name and cannot be included as a SAN`,
    );
  const kept = [
    ...(csr?.names ?? []),
    ...all.filter(isHost).map(toAscii),
    ...all.filter(name => name.includes('@')),
  ];
  const foreign = kept.find(name => /\P{ASCII}/u.test(name));
  if (foreign !== undefined)
    throw multiErrorResponse(
      `unable to create certificate: x509: ${goQuote(foreign)} cannot be encoded as an IA5String`,
    );
  return { names: [...new Set(openbao ? kept : kept.sort())], ips, uris };
}

/** The expiry of a certificate: as requested, within the limits of its role and its mount. */
export function endOf(
  { input, core, mount }: Call<RequestInput>,
  role?: { readonly ttl: number; readonly max_ttl: number; readonly not_after: string },
): { readonly notAfterMs: number; readonly warnings: readonly string[] } {
  const fixed = role?.not_after || input.not_after;
  // OpenBao parses the time first, even an empty one.
  const isParsed = core.facts.openbao ? fixed !== undefined : fixed && !input.ttl;
  const problem = isParsed ? timeProblem(fixed ?? '') : undefined;
  if (problem !== undefined) throw errorResponse(problem);
  if (fixed) {
    if (input.ttl)
      throw errorResponse(
        'Either ttl or not_after should be provided. Both should not be provided in the same request.',
      );
    return { notAfterMs: Date.parse(fixed), warnings: [] };
  }
  const { defaultSeconds, maxSeconds } = core.mounts.ttls(mount);
  const ttlMs = (input.ttl || role?.ttl || defaultSeconds) * 1000;
  const maxMs = (role?.max_ttl || maxSeconds) * 1000;
  const warning = `TTL "${goDuration(ttlMs)}" is longer than permitted maxTTL "${goDuration(maxMs)}", so maxTTL is being used`;
  return { notAfterMs: core.now() + Math.min(ttlMs, maxMs), warnings: ttlMs > maxMs ? [warning] : [] };
}
