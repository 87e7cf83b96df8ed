import { createPublicKey } from 'node:crypto';
import { endpoints } from '../../endpoint/endpoints.ts';
import type { Call, RouteTable } from '../../endpoint/engine.ts';
import type { LogicalResponse } from '../../endpoint/logical-response.ts';
import { type KeyKind, newPrivateKey } from '../../engine-parts/private-key.ts';
import { requireDefaults } from '../../engine-parts/settings.ts';
import { errorResponse, multiErrorResponse } from '../../wire/server-error.ts';
import { UnsupportedByFake } from '../../wire/unsupported.ts';
import { lineOf, publicKeyOf } from './ssh-format.ts';

type Authority = { readonly id: string; readonly privateKey: string; readonly publicKey: string };

/** The newest first. Vault has one at most. */
function authorities({ storage }: Call<unknown>): readonly Authority[] {
  return storage.get<readonly Authority[]>('authorities') ?? [];
}

/** Without a CA, OpenBao returns the same error on every route, whereas Vault's response differs by route. */
export function defaultAuthority(call: Call<unknown>): Authority | undefined {
  const [newest] = authorities(call);
  if (newest === undefined && call.core.facts.openbao)
    throw errorResponse('no default issuer currently configured');
  return newest;
}

function readAuthority(call: Call<unknown>): LogicalResponse {
  const authority = defaultAuthority(call);
  if (authority === undefined) throw errorResponse("keys haven't been configured yet");
  return {
    data: {
      public_key: authority.publicKey,
      ...(call.core.facts.openbao && { issuer_id: authority.id, issuer_name: '' }),
    },
  };
}

/** Servers also accept OpenSSH's names for key types. */
function kindOf({ key_type = 'rsa', key_bits = 0 }: KeyKind): KeyKind {
  const curve = /^ecdsa-sha2-nistp(256|384|521)$/.exec(key_type);
  if (curve) return { key_type: 'ec', key_bits: Number(curve[1]) };
  if (/^(ssh-)?ed25519$/.test(key_type)) return { key_type: 'ed25519' };
  if (key_type === 'ec') {
    if ([0, 256, 384, 521].includes(key_bits)) return { key_type, key_bits };
    throw multiErrorResponse(`unknown ECDSA key pair algorithm and bits: ec / ${key_bits}`);
  }
  if (!/^(ssh-)?rsa$/.test(key_type)) throw multiErrorResponse(`unknown ssh key pair algorithm: ${key_type}`);
  const bits = key_bits || 4096;
  if (bits < 2048) throw multiErrorResponse(`refusing to generate weak rsa key: ${bits} bits < 2048 bits`);
  if (![2048, 3072, 4096, 8192].includes(bits)) throw new UnsupportedByFake(`an RSA key with ${bits} bits`);
  return { key_type: 'rsa', key_bits: bits };
}

export const authorityRoutes: RouteTable = endpoints({
  'GET /{+ssh}/config/ca': { fields: {}, run: readAuthority },
  'POST /{+ssh}/config/ca': {
    fields: {
      key_type: 'string',
      key_bits: 'int',
      generate_signing_key: 'bool',
      private_key: 'string',
      public_key: 'string',
    },
    run(call) {
      const { input, core, storage } = call;
      requireDefaults(call, input, { private_key: '', public_key: '', generate_signing_key: true });
      const older = authorities(call);
      if (older.length > 0 && !core.facts.openbao)
        throw errorResponse('keys are already configured; delete them before reconfiguring');
      const privateKey = newPrivateKey(kindOf(input), core.random);
      const publicKey = lineOf(publicKeyOf(createPublicKey(privateKey)));
      storage.put('authorities', [{ id: core.random.uuid(), privateKey, publicKey }, ...older]);
      return readAuthority(call);
    },
  },
  'DELETE /{+ssh}/config/ca': {
    fields: {},
    run(call) {
      const { length } = authorities(call);
      call.storage.delete('authorities');
      if (!call.core.facts.openbao) return undefined;
      return { data: null, warnings: [`Deleted ${length} issuers, including default issuer if configured.`] };
    },
  },
  'GET /{+ssh}/public_key': {
    fields: {},
    unauthenticated: true,
    run(call) {
      const authority = defaultAuthority(call);
      return authority && { raw: { contentType: 'text/plain', body: Buffer.from(authority.publicKey) } };
    },
  },
});
