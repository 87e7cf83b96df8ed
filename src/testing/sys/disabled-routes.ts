import { coreOf, nodeOf } from '../cluster/node-of.ts';
import { endpoints } from '../endpoint/endpoints.ts';
import type { Call, RouteTable } from '../endpoint/engine.ts';
import { completeLogin } from '../server/login-mfa.ts';
import { errorResponse, multiErrorResponse } from '../wire/server-error.ts';
import { UnsupportedByFake } from '../wire/unsupported.ts';

const openbao = ['openbao-2.7', 'openbao-2.6'] as const;
const raw = { fields: {}, freeForm: true, sudo: true, run: rawStorage } as const;

const routes = endpoints({
  'GET /sys/raw': { ...raw, only: openbao },
  'POST /sys/raw': { ...raw, only: openbao },
  'DELETE /sys/raw': { ...raw, only: openbao },
  'GET /sys/raw/{+path}': raw,
  'POST /sys/raw/{+path}': raw,
  'DELETE /sys/raw/{+path}': raw,
  'LIST /sys/raw/{+path}': raw,
  'GET /sys/monitor': {
    fields: { log_level: 'string', log_format: 'string' },
    run({ input }) {
      const { log_level: level = 'info', log_format: format = 'standard' } = input;
      if (!/^(trace|debug|info|warn|error)$/i.test(level)) throw errorResponse('unknown log level');
      if (format !== 'standard' && format !== 'json') throw errorResponse('unknown log format');
      throw new UnsupportedByFake('GET /sys/monitor (a stream of log lines)');
    },
  },
  'POST /sys/config/reload/{subsystem}': {
    fields: {},
    run({ core, params }) {
      if (core.facts.openbao || params.subsystem !== 'license')
        throw multiErrorResponse('unsupported path', 404);
      return undefined;
    },
  },
  'POST /sys/mfa/validate': {
    fields: { mfa_request_id: 'string', mfa_payload: 'map' },
    unauthenticated: true,
    run: call => completeLogin(coreOf(call), call.input.mfa_request_id ?? '', call.input.mfa_payload ?? {}),
  },
});

/** Paths that a typical server configuration leaves disabled. */
export const disabledRoutes: RouteTable = routes;

/** A configuration can enable access to the raw storage. The fake's storage is not in a server's format. */
function rawStorage(call: Pick<Call, 'node' | 'request'>): never {
  if (!nodeOf(call).world.diagnostics.rawStorage) throw multiErrorResponse('unsupported path', 404);
  throw new UnsupportedByFake(`${call.request.path} (the raw storage)`);
}
