import { X509Certificate } from 'node:crypto';
import type { Call } from '../../endpoint/engine.ts';
import { unusedInput } from '../../endpoint/unused-fields.ts';
import type { Storage } from '../../storage/storage.ts';
import type { Facts } from '../../wire/flavor.ts';
import { goQuote } from '../../wire/go-quote.ts';
import { errorResponse, multiErrorResponse } from '../../wire/server-error.ts';
import { firstWrongCidr } from '../parse-addresses.ts';
import { allIssuers, type Issuer } from './issuers.ts';

/** Rejects the name of a new key or issuer. An empty name is not the same as none. */
export function checkNewName(
  kind: 'key' | 'issuer',
  given: string | undefined,
  taken: readonly string[],
): void {
  const name = given?.trim();
  if (name === undefined) return;
  if (name === '' && kind === 'issuer') throw errorResponse('expected non-empty issuer name');
  if (name.toLowerCase() === 'default')
    throw errorResponse(`reserved keyword 'default' can not be used as ${kind} name`);
  if (!/^\w([\w.-]*\w)?$/.test(name)) throw errorResponse(`${kind} name contained invalid characters`);
  if (taken.includes(name)) throw errorResponse(`${kind} name already in use`);
}

/** An issuer may keep its own name. No name may be the id of an issuer, since both are references. */
export function checkIssuerName(storage: Storage, name: string | undefined, renamed?: Issuer): void {
  const taken = allIssuers(storage).flatMap(each =>
    each.id === renamed?.id ? [each.id] : [each.id, each.name],
  );
  checkNewName('issuer', name, taken);
}

/** Vault 2 signs nothing that would be valid before its issuer, which matters for a CA that was just imported. */
export function checkNotBefore({ pem }: Issuer, notBeforeMs: number, { vault2 }: Facts): void {
  if (vault2 && notBeforeMs < Date.parse(new X509Certificate(pem).validFrom))
    throw errorResponse("notBefore before signer's notBefore");
}

/** Rejects invalid limits on what an authority may sign. */
export function checkConstraints(call: Call<{ readonly max_path_length?: number }>, isRoot: boolean): void {
  const { openbao, vault2 } = call.core.facts;
  const { max_path_length: length = -1 } = call.input;
  if (length < -1) {
    throw vault2
      ? errorResponse(
          `requested max_path_length ${length} is invalid: must be a non-negative integer or -1 for no constraint`,
        )
      : multiErrorResponse(
          'unable to create certificate: x509: invalid MaxPathLen, must be greater or equal to -1',
        );
  }
  if (openbao) return void unusedInput(call, { ext_key_usage_oids: 'comma-strings' });
  const limits = unusedInput(call, {
    permitted_ip_ranges: 'comma-strings',
    excluded_ip_ranges: 'comma-strings',
    permitted_email_addresses: 'comma-strings',
    excluded_email_addresses: 'comma-strings',
    permitted_uri_domains: 'comma-strings',
    excluded_uri_domains: 'comma-strings',
  });
  for (const kind of ['permitted', 'excluded'] as const) {
    checkNoBlanks('rfc822Name', limits[`${kind}_email_addresses`]);
    checkNoBlanks('URI', limits[`${kind}_uri_domains`]);
    const wrong = firstWrongCidr(limits[`${kind}_ip_ranges`] ?? []);
    if (wrong === undefined) continue;
    const start = isRoot ? `invalid ${kind}_ip_ranges value` : `error parsing ${kind} IP ranges`;
    throw errorResponse(`${start}: error parsing IP range ${goQuote(wrong)}: invalid CIDR address: ${wrong}`);
  }
}

function checkNoBlanks(type: string, constraints: readonly string[] = []): void {
  const wrong = constraints.find(constraint => /^[^"]*\s/.test(constraint));
  if (wrong !== undefined)
    throw multiErrorResponse(
      `unable to parse created certificate: x509: failed to parse ${type} constraint ${goQuote(wrong)}`,
    );
}
