import type { Call } from '../../endpoint/engine.ts';
import type { InputOf } from '../../endpoint/fields.ts';
import { readPublicKey } from '../../engine-parts/read-public-key.ts';
import { errorResponse } from '../../wire/server-error.ts';
import { UnsupportedByFake } from '../../wire/unsupported.ts';
import { pemBlocks } from '../../x509/pem.ts';

export const configFields = {
  disable_iss_validation: 'bool',
  disable_local_ca_jwt: 'bool',
  issuer: 'string',
  kubernetes_ca_cert: 'string',
  kubernetes_host: 'string',
  pem_keys: 'comma-strings',
  token_reviewer_jwt: 'string',
  use_annotations_as_alias_metadata: 'bool',
} as const;

/** What a login needs of the configuration. */
export type KubernetesConfig = {
  readonly disable_iss_validation: boolean;
  readonly issuer: string;
  readonly pem_keys: readonly string[];
};

/** Replaces the whole configuration, and stores it as it is read back. The fake acts as a server that runs in a pod. */
export function writeConfig({ storage, input, core }: Call<InputOf<typeof configFields>>): undefined {
  const { openbao } = core.facts;
  const { kubernetes_host, kubernetes_ca_cert = '', pem_keys = [], disable_local_ca_jwt = false } = input;
  if (!kubernetes_host) throw errorResponse('no host provided');
  if (openbao && disable_local_ca_jwt && kubernetes_ca_cert === '') {
    throw errorResponse('kubernetes_ca_cert must be given when disable_local_ca_jwt is true');
  }
  if (!openbao && kubernetes_ca_cert !== '' && pemBlocks(kubernetes_ca_cert).length === 0) {
    throw errorResponse('The provided CA PEM data contains no valid certificates');
  }
  if (input.use_annotations_as_alias_metadata) {
    throw new UnsupportedByFake('use_annotations_as_alias_metadata of auth/kubernetes/config');
  }
  for (const text of pem_keys) {
    const key = readPublicKey(text, openbao ? 'usual' : 'vault-kubernetes');
    if (typeof key === 'string') throw errorResponse(key);
  }
  storage.put('config', {
    disable_iss_validation: input.disable_iss_validation ?? true,
    disable_local_ca_jwt,
    issuer: input.issuer ?? '',
    kubernetes_ca_cert,
    kubernetes_host,
    pem_keys,
    token_reviewer_jwt_set: Boolean(input.token_reviewer_jwt),
    ...(!openbao && { use_annotations_as_alias_metadata: false }),
  });
  return undefined;
}
