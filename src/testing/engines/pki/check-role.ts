import { propertiesOf } from '../../../core/properties-of.ts';
import type { Facts } from '../../wire/flavor.ts';
import { goQuote } from '../../wire/go-quote.ts';
import { type ErrorResponse, errorResponse, multiErrorResponse } from '../../wire/server-error.ts';
import { timeProblem } from '../../wire/time-problem.ts';
import { UnsupportedByFake } from '../../wire/unsupported.ts';
import { firstWrongCidr } from '../parse-addresses.ts';

type Checked = Readonly<
  Record<'not_before_bound' | 'not_after_bound' | 'serial_number_source', string> &
    Record<
      | 'allowed_ip_sans_cidr'
      | 'allowed_other_sans'
      | 'cn_validations'
      | 'ext_key_usage_oids'
      | 'policy_identifiers',
      readonly string[]
    >
>;

/** Rejects invalid values of the settings that the fake stores in a role and does not fully apply. */
export function checkStoredSettings(role: Checked, facts: Facts): void {
  const { allowed_other_sans: otherNames, not_after_bound: end, serial_number_source: source } = role;
  if (otherNames.join() !== '*') otherNames.forEach(checkOtherName);
  const block = firstWrongCidr(role.allowed_ip_sans_cidr);
  if (block !== undefined)
    throw errorResponse(`error parsing allowed_ip_sans_cidr: invalid CIDR address: ${block}`);
  if (!['', 'json-csr', 'json'].includes(source))
    throw errorResponse(`unknown serial_number_source ${source}`);
  const usage = role.ext_key_usage_oids.find(oid => !isOid(oid));
  if (usage !== undefined)
    throw errorResponse(`${goQuote(usage)} could not be parsed as a valid oid for an extended key usage`);
  checkPolicies(role.policy_identifiers);
  checkValidations(role.cn_validations, facts);
  if (!['permit', 'duration', 'forbid'].includes(role.not_before_bound))
    throw errorResponse(
      'Unknown value for field `not_before_bound`. Possible values are `permit` `duration` or `forbid`',
    );
  if (!['permit', 'ttl-limited', 'forbid'].includes(end) && timeProblem(end) !== undefined) {
    throw errorResponse(
      'Unknown value for field `not_after_bound`. Possible values are `permit`, `ttl-limited`, `forbid`, or an explicit timestamp.',
    );
  }
}

function checkOtherName(name: string): void {
  const fail = (reason: string): ErrorResponse =>
    errorResponse(`error parsing allowed_other_sans: ${reason} in other SAN ${goQuote(name)}`);
  if (!name.includes(';')) throw fail('expected a semicolon');
  const type = /;([^:]*):/.exec(name)?.[1];
  if (type === undefined) throw fail('expected a colon');
  if (!/^utf-?8$/i.test(type)) throw fail('only utf8 other SANs are supported; found non-supported type');
}

function isOid(text: string): boolean {
  return /^[-+]?\d+(\.[-+]?\d+)*$/.test(text);
}

/** Policies are OIDs, or a JSON list of objects, which arrives here split at its commas. */
function checkPolicies(items: readonly string[]): void {
  for (const oid of oidsInJson(items.join()) ?? items.filter(Boolean)) {
    // The server's message quotes Go's JSON parser.
    if (!isOid(oid))
      throw new UnsupportedByFake(`${goQuote(oid)}, which is not an OID, in policy_identifiers`);
    const [first = 0, second] = oid.split('.').map(Number);
    if (second === undefined || first > 2 || (first < 2 && second >= 40))
      throw multiErrorResponse('asn1: structure error: invalid object identifier');
  }
}

function oidsInJson(text: string): string[] | undefined {
  try {
    const parsed: unknown = JSON.parse(text);
    return typeof parsed === 'object'
      ? [parsed].flat().map(each => String(propertiesOf(each).oid))
      : undefined;
  } catch (error) {
    if (error instanceof SyntaxError) return undefined;
    throw error;
  }
}

function checkValidations(types: readonly string[], { vault2 }: Facts): void {
  const fail = (reason: string): ErrorResponse =>
    (vault2 ? errorResponse : multiErrorResponse)(`cn_validations value incorrect: ${reason}`);
  const seen = new Set<string>();
  for (const given of types) {
    const type = given.toLowerCase();
    if (!['disabled', 'email', 'hostname'].includes(type)) throw fail(`unknown type: \`${given}\``);
    if (seen.has(type)) throw fail(`\`${type}\` specified multiple times`);
    seen.add(type);
  }
  if (seen.has('disabled') && seen.size > 1)
    throw fail('cannot specify `disabled` along with `email` or `hostname`');
}
