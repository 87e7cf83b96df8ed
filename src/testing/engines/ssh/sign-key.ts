import { createHash, createPrivateKey } from 'node:crypto';
import { endpoints } from '../../endpoint/endpoints.ts';
import type { Call, RouteTable } from '../../endpoint/engine.ts';
import type { InputOf } from '../../endpoint/fields.ts';
import type { LogicalResponse } from '../../endpoint/logical-response.ts';
import { splitList } from '../../engine-parts/settings.ts';
import type { JsonObject } from '../../wire/json.ts';
import { errorResponse, multiErrorResponse } from '../../wire/server-error.ts';
import { defaultAuthority } from './ssh-authority.ts';
import { type CertificateContent, typeOf, writeCertificate } from './ssh-format.ts';
import { type Role, usableRole } from './ssh-role.ts';

const fields = {
  public_key: 'string',
  valid_principals: 'string',
  cert_type: 'string',
  key_id: 'string',
  ttl: 'duration',
  extensions: 'map',
  critical_options: 'map',
} as const;

type SignCall = Call<InputOf<typeof fields>, { readonly role: string }>;

function signKey(call: SignCall): LogicalResponse {
  const { input, core } = call;
  const role = usableRole(call, call.params.role);
  const publicKey = readPublicKey(input.public_key);
  if (input.key_id && !role.allow_user_key_ids) throw errorResponse('setting key_id is not allowed by role');
  const { cert_type: type = 'user' } = input;
  if (type !== 'user' && type !== 'host') throw errorResponse("cert_type must be either 'user' or 'host'");
  if (!role[`allow_${type}_certificates`]) throw errorResponse(`cert_type '${type}' is not allowed by role`);
  const content: CertificateContent = {
    publicKey,
    type,
    keyId:
      input.key_id ||
      `vault-${call.caller.display_name}-${createHash('sha256').update(publicKey).digest('hex')}`,
    principals: principalsOf(call, role, type),
    notBeforeMs: core.now() - role.not_before_duration * 1000,
    notAfterMs: core.now() + ttlOf(call, role) * 1000,
    criticalOptions:
      allowedPairs(
        input.critical_options,
        role.allowed_critical_options || '*',
        names => `critical options not on allowed list: [${names}]`,
      ) ?? role.default_critical_options,
    extensions:
      allowedPairs(
        input.extensions,
        role.allowed_extensions,
        names => `extensions [${names}] are not on allowed list`,
      ) ?? role.default_extensions,
    nonce: core.random.bytes(32),
    serial: core.random.bytes(8),
  };
  const authority = defaultAuthority(call);
  if (authority === undefined) throw multiErrorResponse('error creating signer: no keys configured');
  const algorithm = role.algorithm_signer.includes('rsa') ? role.algorithm_signer : 'rsa-sha2-256';
  return {
    data: {
      signed_key: writeCertificate(createPrivateKey(authority.privateKey), algorithm, content),
      serial_number: Buffer.from(content.serial).readBigUInt64BE().toString(16),
      ...(core.facts.openbao && { issuer_id: authority.id }),
    },
  };
}

function readPublicKey(line = ''): Buffer {
  if (line === '') throw errorResponse('missing public_key');
  const text = (line.split(' ')[1] ?? line).trim();
  const key = Buffer.from(text, 'base64');
  const rest = text.length % 4;
  if (rest === 0 && /^(sk-)?(ssh|ecdsa)-/.test(typeOf(key))) return key;
  const reason = rest === 0 ? 'ssh: short read' : `illegal base64 data at input byte ${text.length - rest}`;
  throw errorResponse(`failed to parse public_key as SSH key: ${reason}`);
}

function principalsOf({ input, core }: SignCall, role: Role, type: 'user' | 'host'): string[] {
  const { openbao } = core.facts;
  const requested = splitList(input.valid_principals ?? '');
  // Vault takes an empty list for a missing one, and OpenBao does not.
  const isMissing = openbao ? input.valid_principals === undefined : requested.length === 0;
  const principals = isMissing && type === 'user' ? splitList(role.default_user) : requested;
  const allowed = type === 'user' ? role.allowed_users : role.allowed_domains;
  if (principals.length === 0 && !role.allow_empty_principals && !(openbao && allowed === '*')) {
    throw errorResponse(
      openbao
        ? 'refusing to issue unsafe, globally-valid certificate with no principals specified; set valid_principals or default_user'
        : 'empty valid principals not allowed by role',
    );
  }
  if (allowed === '*' || principals.length === 0) return principals;
  if (allowed === '') throw errorResponse('role is not configured to allow any principals');
  const fits = (name: string, entry: string): boolean =>
    type === 'user'
      ? name === entry
      : (role.allow_bare_domains && name === entry) || (role.allow_subdomains && name.endsWith(`.${entry}`));
  const other = principals.find(name => !splitList(allowed).some(entry => fits(name, entry)));
  if (other !== undefined) throw errorResponse(`${other} is not a valid value for valid_principals`);
  return principals;
}

function ttlOf({ input, core, mount }: SignCall, role: Role): number {
  const { defaultSeconds, maxSeconds } = core.mounts.ttls(mount);
  const max = role.max_ttl || maxSeconds;
  if ((input.ttl ?? 0) > max) throw errorResponse(`ttl is larger than maximum allowed ${max}`);
  return Math.min(input.ttl || role.ttl || defaultSeconds, max);
}

/** Returns `undefined` if none were requested. */
function allowedPairs(
  requested: JsonObject | undefined,
  allowed: string,
  message: (names: string) => string,
): JsonObject | undefined {
  const names = Object.keys(requested ?? {});
  const others = names.filter(name => allowed !== '*' && !splitList(allowed).includes(name));
  if (others.length > 0) throw errorResponse(message(others.join(' ')));
  return names.length === 0 ? undefined : requested;
}

export const signRoutes: RouteTable = endpoints({ 'POST /{+ssh}/sign/{role}': { fields, run: signKey } });
