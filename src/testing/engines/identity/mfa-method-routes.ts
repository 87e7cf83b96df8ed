import type { Core } from '../../endpoint/core.ts';
import { endpoints } from '../../endpoint/endpoints.ts';
import type { Call, RouteTable } from '../../endpoint/engine.ts';
import type { InputOf } from '../../endpoint/fields.ts';
import type { LogicalResponse } from '../../endpoint/logical-response.ts';
import { unusedInput } from '../../endpoint/unused-fields.ts';
import { readEntity } from '../../server/entity-records.ts';
import {
  dropMfaMethod,
  loginEnforcements,
  mfaKeys,
  mfaMethod,
  mfaMethods,
  putMfaKeys,
  putMfaMethod,
  type TotpMethod,
} from '../../server/mfa-records.ts';
import { type TotpAlgorithm, toBase32 } from '../../server/totp.ts';
import type { JsonObject } from '../../wire/json.ts';
import { errorResponse, multiErrorResponse } from '../../wire/server-error.ts';
import { UnsupportedByFake } from '../../wire/unsupported.ts';

const totpFields = {
  method_name: 'string',
  issuer: 'string',
  period: 'duration',
  key_size: 'int',
  qr_size: 'int',
  algorithm: 'string',
  digits: 'int',
  skew: 'int',
  max_validation_attempts: 'int',
} as const;

const fresh: Omit<TotpMethod, 'id'> = {
  name: '',
  issuer: '',
  period: 30,
  algorithm: 'SHA1',
  digits: 6,
  skew: 1,
  key_size: 20,
  qr_size: 200,
  max_validation_attempts: 5,
};

/** Methods other than TOTP use a service on the internet. */
const otherKinds = ['duo', 'okta', 'pingid'];

const routes = endpoints({
  'LIST /identity/mfa/method': { fields: {}, run: ({ core }) => listing(core) },
  'LIST /identity/mfa/method/{method_id}': {
    fields: {},
    run({ core, params: { method_id: kind } }) {
      if (kind === 'totp') return listing(core);
      if (otherKinds.includes(kind)) return { data: {} };
      throw multiErrorResponse('unsupported path', 404);
    },
  },
  'POST /identity/mfa/method/{method_id}': {
    fields: {},
    freeForm: true,
    run({ params: { method_id: kind } }) {
      if (otherKinds.includes(kind)) throw new UnsupportedByFake(`POST /identity/mfa/method/${kind}`);
      throw multiErrorResponse('unsupported path', 404);
    },
  },
  'GET /identity/mfa/method/{method_id}': { fields: {}, run: ({ core, params }) => read(core, params) },
  'GET /identity/mfa/method/totp/{method_id}': { fields: {}, run: ({ core, params }) => read(core, params) },
  'POST /identity/mfa/method/totp': {
    fields: totpFields,
    run(call) {
      const { core, input } = call;
      checkSelfEnrollment(call);
      const named = mfaMethods(core.root).find(({ name }) => name !== '' && name === input.method_name);
      const method = changed(named ?? { ...fresh, id: core.random.uuid() }, input);
      putMfaMethod(core.root, method);
      return { data: { method_id: method.id } };
    },
  },
  'POST /identity/mfa/method/totp/{method_id}': {
    fields: totpFields,
    run(call) {
      const { core, input, params } = call;
      const known = byId(core, params);
      checkSelfEnrollment(call);
      // An update does not preserve the size of the QR code.
      if (known) putMfaMethod(core.root, changed({ ...known, qr_size: fresh.qr_size }, input));
      return undefined;
    },
  },
  'DELETE /identity/mfa/method/totp/{method_id}': {
    fields: {},
    run({ core, params }) {
      const user = loginEnforcements(core).find(one => one.mfa_method_ids.includes(params.method_id));
      if (user) {
        const text = `methodID is still used by an enforcement configuration with ID: ${user.id}`;
        throw multiErrorResponse(text, 500);
      }
      dropMfaMethod(core.root, params.method_id);
      return undefined;
    },
  },
  'POST /identity/mfa/method/totp/generate': {
    fields: { method_id: 'string' },
    run: call => generate(call, call.input.method_id, call.caller.entity_id),
  },
  'POST /identity/mfa/method/totp/admin-generate': {
    fields: { method_id: 'string', entity_id: 'string' },
    run: call => generate(call, call.input.method_id, call.input.entity_id),
  },
  'POST /identity/mfa/method/totp/admin-destroy': {
    fields: { method_id: 'string', entity_id: 'string' },
    run({ core, input }) {
      const { method, entityId } = target(core, input.method_id, input.entity_id);
      const { [method.id]: _removed, ...others } = mfaKeys(core.root, entityId) ?? {};
      putMfaKeys(core.root, entityId, others);
      return undefined;
    },
  },
});

export const mfaMethodRoutes: RouteTable = routes;

function byId(core: Core, { method_id }: { readonly method_id: string }): TotpMethod | undefined {
  if (!/^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/i.test(method_id))
    throw multiErrorResponse('unsupported path', 404);
  return mfaMethod(core.root, method_id);
}

function read(core: Core, params: { readonly method_id: string }): LogicalResponse | undefined {
  const method = byId(core, params);
  return method && { data: shown(method) };
}

function shown(method: TotpMethod): JsonObject {
  return { ...method, type: 'totp', namespace_id: 'root', namespace_path: '' };
}

function listing(core: Core): LogicalResponse {
  const methods = mfaMethods(core.root);
  const info = Object.fromEntries(methods.map(method => [method.id, shown(method)]));
  return { data: { keys: methods.map(({ id }) => id), key_info: info } };
}

function checkSelfEnrollment(call: Call<unknown>): void {
  if (
    !call.core.facts.openbao &&
    unusedInput(call, { enable_self_enrollment: 'bool' }).enable_self_enrollment
  )
    throw errorResponse('enable_self_enrollment is an enterprise only feature');
}

function changed(method: TotpMethod, input: InputOf<typeof totpFields>): TotpMethod {
  const { method_name: name = method.name, algorithm = method.algorithm, ...numbers } = input;
  const updated = { ...method, ...(numbers as Partial<TotpMethod>), name };
  if (updated.issuer === '') throw errorResponse('issuer must be set');
  if (updated.period <= 0) throw errorResponse('period must be greater than zero');
  if (!['SHA1', 'SHA256', 'SHA512'].includes(algorithm)) throw errorResponse('unrecognized algorithm');
  if (updated.digits !== 6 && updated.digits !== 8) throw errorResponse('digits can only be 6 or 8');
  if (updated.skew !== 0 && updated.skew !== 1) throw errorResponse('skew must be 0 or 1');
  if (updated.key_size <= 0) throw errorResponse('key_size must be greater than zero');
  if (updated.max_validation_attempts < 0)
    throw errorResponse('max_validation_attempts must be greater than zero');
  const max_validation_attempts = updated.max_validation_attempts || fresh.max_validation_attempts;
  return { ...updated, max_validation_attempts, algorithm: algorithm as TotpAlgorithm };
}

function target(
  core: Core,
  methodId = '',
  entityId = '',
): { readonly method: TotpMethod; readonly entityId: string } {
  if (methodId === '') throw errorResponse('missing method ID');
  if (entityId === '') throw errorResponse('missing entityID');
  const method = mfaMethod(core.root, methodId);
  if (method === undefined) throw errorResponse(`configuration for method ID "${methodId}" does not exist`);
  if (readEntity(core.root, entityId) === undefined) throw errorResponse('invalid entity ID');
  return { method, entityId };
}

/** Generates an entity's key, once. The QR code is always empty, as with `qr_size` 0. */
function generate(
  { core, request }: Call,
  methodId: string | undefined,
  entity: string | undefined,
): LogicalResponse {
  if (request.namespace.path !== '') throw new UnsupportedByFake('login MFA in a namespace');
  const { method, entityId } = target(core, methodId, entity);
  const keys = mfaKeys(core.root, entityId) ?? {};
  if (keys[method.id] !== undefined) {
    return { data: null, warnings: [`Entity already has a secret for MFA method "${method.name}"`] };
  }
  const key = core.random.bytes(method.key_size).toBase64();
  putMfaKeys(core.root, entityId, { ...keys, [method.id]: key });
  const { algorithm, digits, period } = method;
  const issuer = encodeURIComponent(method.issuer);
  const inQuery = core.facts.openbao ? issuer : issuer.replaceAll('%20', '+');
  const secret = toBase32(Uint8Array.fromBase64(key));
  const query = `algorithm=${algorithm}&digits=${digits}&issuer=${inQuery}&period=${period}&secret=${secret}`;
  return { data: { barcode: '', url: `otpauth://totp/${issuer}:${entityId}?${query}` } };
}
