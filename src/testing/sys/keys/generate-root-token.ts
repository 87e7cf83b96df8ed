import { nodeOf } from '../../cluster/node-of.ts';
import type { FakeNode } from '../../cluster/world.ts';
import { endpoints } from '../../endpoint/endpoints.ts';
import type { RouteTable } from '../../endpoint/engine.ts';
import type { Covering } from '../../endpoint/route-coverage.ts';
import type { JsonObject } from '../../wire/json.ts';
import { ErrorResponse, errorResponse, multiErrorResponse } from '../../wire/server-error.ts';
import {
  addGenerateRootPart,
  exclusiveOr,
  type GenerateRootStep,
  otpLength,
  pgpFingerprintOf,
  startGenerateRoot,
} from './generate-root-attempt.ts';

const only = ['openbao-2.7', 'openbao-2.6'] as const;

/** The routes of the contract that this table implements. */
export type GenerateRootTokenRoutes = `${string} /sys/${`generate-root-token/${string}` | 'decode-token'}`;

const routes = endpoints({
  'GET /sys/generate-root-token/attempt': {
    fields: {},
    only,
    run: call => ({ data: status(nodeOf(call), '') }),
  },
  'POST /sys/generate-root-token/attempt': {
    fields: { otp: 'string', pgp_key: 'string' },
    only,
    run(call) {
      const node = nodeOf(call);
      const { otp } = startGenerateRoot(node, call.input.otp ?? '', call.input.pgp_key ?? '');
      return { data: status(node, otp) };
    },
  },
  'DELETE /sys/generate-root-token/attempt': {
    fields: {},
    only,
    run(call) {
      nodeOf(call).state.generateRoot = undefined;
      return undefined;
    },
  },
  'POST /sys/generate-root-token/update': {
    fields: { key: 'string', nonce: 'string' },
    only,
    run(call) {
      const node = nodeOf(call);
      const { key = '', nonce = '' } = call.input;
      if (nonce === '') throw errorResponse('nonce is required');
      if (key === '') throw errorResponse('key is required');
      const step = addPart(node, key, nonce);
      return {
        data: {
          complete: step.encodedToken !== '',
          encoded_token: step.encodedToken,
          nonce: step.nonce,
          pgp_fingerprint: step.pgpFingerprint,
          progress: step.progress,
          required: node.state.seal?.threshold ?? 0,
          started: true,
        },
      };
    },
  },
  'POST /sys/decode-token': {
    fields: { encoded_token: 'string', otp: 'string' },
    unauthenticated: true,
    run(call) {
      const { encoded_token: encoded = '', otp = '' } = call.input;
      return { data: { token: decodeToken(encoded, otp, call.core.facts.openbao) } };
    },
  },
}) satisfies Covering<GenerateRootTokenRoutes>;

/** Root token generation on OpenBao, which needs a token, and `decode-token` of both products. */
export const generateRootRoutes: RouteTable = routes;

/** Throws the same errors as Vault, but wrapped as multierrors. */
function addPart(node: FakeNode, key: string, nonce: string): GenerateRootStep {
  try {
    return addGenerateRootPart(node, key, nonce);
  } catch (error) {
    if (error instanceof ErrorResponse && error.text !== null) throw multiErrorResponse(error.text);
    throw error;
  }
}

function status(node: FakeNode, otp: string): JsonObject {
  const { generateRoot, seal } = node.state;
  return {
    started: generateRoot !== undefined,
    progress: generateRoot?.parts.length ?? 0,
    required: seal?.threshold ?? 0,
    complete: false,
    otp,
    otp_length: otpLength(node),
    ...(generateRoot && { nonce: generateRoot.nonce, pgp_fingerprint: pgpFingerprintOf(generateRoot) }),
  };
}

function decodeToken(encoded: string, otp: string, openbao: boolean): string {
  const status = openbao ? 400 : 500;
  if (openbao && (encoded === '' || otp === '')) {
    throw errorResponse("provided 'encoded_token' or 'otp' is empty");
  }
  const bad = badBase64At(encoded);
  if (bad !== undefined) {
    throw errorResponse(`error decoding base64'd token: illegal base64 data at input byte ${bad}`, status);
  }
  const token = Buffer.from(encoded, 'base64');
  const key = Buffer.from(otp);
  const start = 'error xoring token: ';
  if (token.length === 0) throw errorResponse(`${start}decoded first base64 value is nil or empty`, status);
  if (key.length === 0) throw errorResponse(`${start}decoded second base64 value is nil or empty`, status);
  if (token.length !== key.length) {
    throw errorResponse(
      `${start}length of byte slices is not equivalent: ${token.length} != ${key.length}`,
      status,
    );
  }
  return Buffer.from(exclusiveOr(token, key)).toString();
}

/** The index at which unpadded base64 stops being valid. */
function badBase64At(text: string): number | undefined {
  const bad = /[^A-Za-z0-9+/]/.exec(text);
  if (bad) return bad.index;
  return text.length % 4 === 1 ? text.length - 1 : undefined;
}
