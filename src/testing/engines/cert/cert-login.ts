import { X509Certificate } from 'node:crypto';
import type { Call } from '../../endpoint/engine.ts';
import type { LogicalResponse } from '../../endpoint/logical-response.ts';
import type { JsonObject } from '../../wire/json.ts';
import { errorResponse } from '../../wire/server-error.ts';
import { UnsupportedByFake } from '../../wire/unsupported.ts';
import { keyIdsOf } from '../../x509/extensions.ts';
import { checkAddress, grantOf } from '../login-grant.ts';
import type { LoginSettings } from '../login-settings.ts';
import { hasNames, isValidAt, subjectPart, trustsChain } from './trusts-chain.ts';

export function logIn(call: Call<{ readonly name?: string }, unknown>): LogicalResponse {
  const { storage, core, request, input } = call;
  const { openbao } = core.facts;
  const chain = request.clientChain?.map(bytes => new X509Certificate(bytes));
  const own = chain?.[0];
  if (chain === undefined || own === undefined) {
    if (openbao) throw errorResponse('no client certificate found');
    throw errorResponse(chain ? 'client certificate must be supplied' : 'tls connection required');
  }
  if (!isValidAt(own, core.now())) {
    throw errorResponse(
      "failed to verify client's certificate: x509: certificate has expired or is not yet valid",
      500,
    );
  }
  let mismatch = 'invalid certificate or no client certificate supplied';
  for (const cert_name of input.name ? [input.name] : storage.list('cert/')) {
    const role = storage.get<LoginSettings>(`cert/${cert_name}`);
    if (role === undefined || !trustsChain(role.own, chain, core.now())) continue;
    mismatch = 'no chain matching all constraints could be found for this login certificate';
    if (!hasNames(role.own, own)) continue;
    const unchecked = ['ocsp_enabled', 'required_extensions', 'allowed_metadata_extensions'].find(
      name => String(role.own[name] || '') !== '',
    );
    if (unchecked !== undefined) throw new UnsupportedByFake(`a certificate login with ${unchecked}`);
    checkAddress(call, role);
    const [common_name = ''] = subjectPart(own, 'CN');
    if (common_name === '') throw errorResponse('missing name in alias', 500);
    const metadata = {
      ...keyIdsOf(own),
      cert_name,
      common_name,
      serial_number: BigInt(`0x${own.serialNumber}`).toString(),
    };
    const inAlias = storage.get<JsonObject>('config')?.['enable_identity_alias_metadata'] === true;
    const alias = { name: common_name, ...(inAlias && { metadata }) };
    return {
      login: {
        ...grantOf(call, role, String(role.own['display_name'])),
        metadata,
        alias,
        internal: { cert_name },
      },
    };
  }
  throw errorResponse(openbao ? mismatch : 'failed to match all constraints for this login certificate');
}
