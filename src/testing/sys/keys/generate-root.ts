import { onActive } from '../../cluster/on-active.ts';
import type { FakeNode } from '../../cluster/world.ts';
import type { CoveringPaths } from '../../endpoint/route-coverage.ts';
import { struct } from '../../wire/go-json-write.ts';
import type { WireRequest, WireResponse } from '../../wire/message.ts';
import { parseRawBody } from '../../wire/parse-body.ts';
import { emptyReply, errorsReply, jsonReply } from '../../wire/reply.ts';
import { errorResponse } from '../../wire/server-error.ts';
import {
  addGenerateRootPart,
  otpLength,
  pgpFingerprintOf,
  startGenerateRoot,
} from './generate-root-attempt.ts';

type Handler = (node: FakeNode, wire: WireRequest) => WireResponse;

/**
 * Root token generation on Vault. Before 2.0 it needs no token. It runs on the active node, and responds without an
 * envelope. OpenBao has disabled it.
 */
const getAttempt: Handler = node => attemptReply(node, '');

const putAttempt: Handler = (node, wire) => {
  const isEmpty = Buffer.from(wire.body).toString().trim() === '';
  const body = isEmpty
    ? {}
    : parseRawBody(wire.body, 'GenerateRootInitRequest', { otp: 'string', pgp_key: 'string' }, node.facts);
  const { otp } = startGenerateRoot(node, (body['otp'] ?? '') as string, (body['pgp_key'] ?? '') as string);
  return attemptReply(node, otp);
};

const deleteAttempt: Handler = node => {
  node.state.generateRoot = undefined;
  return emptyReply(204);
};

const update: Handler = (node, wire) => {
  const body = parseRawBody(
    wire.body,
    'GenerateRootUpdateRequest',
    { key: 'string', nonce: 'string' },
    node.facts,
  );
  const key = (body['key'] ?? '') as string;
  if (key === '') throw errorResponse("'key' must be specified in request body as JSON");
  const step = addGenerateRootPart(node, key, (body['nonce'] ?? '') as string);
  return jsonReply(
    200,
    struct({
      nonce: step.nonce,
      started: true,
      progress: step.progress,
      required: node.state.seal?.threshold ?? 0,
      complete: step.encodedToken !== '',
      encoded_token: step.encodedToken,
      encoded_root_token: step.encodedToken,
      pgp_fingerprint: step.pgpFingerprint,
      otp: '',
      otp_length: 0,
    }),
  );
};

/** The routes of the contract that this table implements. */
export type GenerateRootRoutes = `${string} /sys/generate-root/${string}`;

const handlers = {
  'sys/generate-root/attempt': {
    GET: active(getAttempt),
    PUT: active(putAttempt),
    POST: active(putAttempt),
    DELETE: active(deleteAttempt),
    PATCH: active(() => errorsReply(405)),
  },
  'sys/generate-root/update': { '*': active(update) },
} satisfies CoveringPaths<GenerateRootRoutes>;

/** `*` stands for every method that is not listed. */
export const generateRootHandlers: Readonly<Record<string, Readonly<Record<string, Handler>>>> = handlers;

function active(handler: Handler): Handler {
  return (node, wire) => {
    if (!node.initialized || node.state.sealed) throw errorResponse('Vault is sealed', 503);
    if (wire.method === 'PATCH' && (wire.headers['content-type'] ?? '') === '') {
      throw errorResponse('mime: no media type');
    }
    return onActive(node, wire, handler);
  };
}

function attemptReply(node: FakeNode, otp: string): WireResponse {
  const { generateRoot, seal } = node.state;
  return jsonReply(
    200,
    struct({
      nonce: generateRoot?.nonce ?? '',
      started: generateRoot !== undefined,
      progress: generateRoot?.parts.length ?? 0,
      required: seal?.threshold ?? 0,
      complete: false,
      encoded_token: '',
      encoded_root_token: '',
      pgp_fingerprint: pgpFingerprintOf(generateRoot),
      otp,
      otp_length: otpLength(node),
    }),
  );
}
