import { initialize } from '../../cluster/initialize.ts';
import { unsealItself } from '../../cluster/unseal.ts';
import type { FakeNode } from '../../cluster/world.ts';
import { pgp } from '../../pgp/pgp.ts';
import { struct } from '../../wire/go-json-write.ts';
import type { WireRequest, WireResponse } from '../../wire/message.ts';
import { parseRawBody } from '../../wire/parse-body.ts';
import { jsonReply } from '../../wire/reply.ts';
import { errorResponse } from '../../wire/server-error.ts';
import { UnsupportedByFake } from '../../wire/unsupported.ts';
import { checkShareConfig } from './check-share-config.ts';
import { encodeShares, encryptTexts, readPgpKeys } from './pgp-shares.ts';

const unsealFields = ['secret_shares', 'secret_threshold', 'pgp_keys'] as const;
const recoveryFields = ['recovery_shares', 'recovery_threshold', 'recovery_pgp_keys'] as const;

export function getInit(node: FakeNode): WireResponse {
  return jsonReply(200, { initialized: node.initialized });
}

export function putInit(node: FakeNode, wire: WireRequest): WireResponse {
  const { facts } = node;
  const body = parseRawBody(
    wire.body,
    'InitRequest',
    {
      secret_shares: 'int',
      secret_threshold: 'int',
      pgp_keys: 'strings',
      recovery_shares: 'int',
      recovery_threshold: 'int',
      recovery_pgp_keys: 'strings',
      root_token_pgp_key: 'string',
      ...(!facts.openbao && { stored_shares: 'int' as const }),
    },
    facts,
  );
  const { unsealsItself } = node;
  const [sharesField, thresholdField, pgpField] = unsealsItself ? recoveryFields : unsealFields;
  const misplaced = (unsealsItself ? unsealFields : recoveryFields).filter(name => given(body[name]));
  if (misplaced.length > 0) {
    throw errorResponse(
      `parameters ${misplaced.join(',')} not applicable to seal type ${node.state.configured.seal.type}`,
    );
  }
  const config = {
    shares: Number(body[sharesField] ?? 0),
    threshold: Number(body[thresholdField] ?? 0),
    pgpKeys: (body[pgpField] ?? []) as readonly string[],
  };
  if (!facts.openbao && config.pgpKeys.length > 0 && config.pgpKeys.length !== config.shares) {
    throw errorResponse('incorrect number of PGP keys');
  }
  if (unsealsItself && facts.openbao && config.shares === 0)
    throw new UnsupportedByFake('PUT /sys/init without recovery shares');
  const problem = checkShareConfig(config);
  if (problem !== undefined)
    throw errorResponse(`invalid ${unsealsItself ? 'recovery' : 'seal'} configuration: ${problem}`);
  if (node.initialized) throw errorResponse('Vault is already initialized');
  const rootKey = (body['root_token_pgp_key'] ?? '') as string;
  // The PGP code must be loaded before anything is written, because loading makes the request run again.
  if (rootKey !== '') pgp.get();
  begin(node, config.pgpKeys);
  const { shares, rootToken } = initialize(node, config);
  // The server detects an invalid PGP key only after it has written everything, so the shares are lost.
  const shownToken = rootKey === '' ? rootToken : encryptedToken(node, rootToken, rootKey);
  const out = encodeShares(node, shares, readPgpKeys(config.pgpKeys));
  if ('problem' in out) throw errorResponse(out.problem);
  unsealItself(node);
  const [hex, base64] = [out.shares.map(bytes => bytes.toHex()), out.shares.map(bytes => bytes.toBase64())];
  return jsonReply(
    200,
    struct({
      ...(unsealsItself
        ? { keys: [], keys_base64: [], recovery_keys: hex, recovery_keys_base64: base64 }
        : { keys: hex, keys_base64: base64 }),
      root_token: shownToken,
    }),
  );
}

/**
 * On raft, the cluster exists before the server checks whether it can encrypt to the keys. It cannot be initialized
 * again.
 */
function begin({ state, world }: FakeNode, pgpKeys: readonly string[]): void {
  if (state.raftBegun) {
    throw errorResponse(
      'could not bootstrap clustered storage: error bootstrapping cluster: cluster already has state',
    );
  }
  const problem = pgpKeys.length === 0 ? undefined : pgp.get().encryptionProblem(pgpKeys, world.clock.now());
  if (problem === undefined) return;
  state.raftBegun = world.storageType === 'raft';
  throw errorResponse(problem);
}

function encryptedToken(node: FakeNode, token: string, key: string): string {
  const problem = pgp.get().pgpKeysProblem([key]);
  if (problem !== undefined) throw errorResponse(problem);
  const encrypted = encryptTexts(node, [token], { keys: [key], fingerprints: [] });
  if ('problem' in encrypted) throw errorResponse(encrypted.problem);
  return (encrypted.shares[0] as Uint8Array).toBase64();
}

function given(value: unknown): boolean {
  return value !== undefined && value !== 0 && value !== '' && !(Array.isArray(value) && value.length === 0);
}
