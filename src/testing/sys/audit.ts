import { coreOf, nodeOf } from '../cluster/node-of.ts';
import { endpoints } from '../endpoint/endpoints.ts';
import type { RouteTable } from '../endpoint/engine.ts';
import type { Covering } from '../endpoint/route-coverage.ts';
import { enableAudit } from '../server/enable-audit.ts';
import type { Json } from '../wire/json.ts';
import { errorResponse } from '../wire/server-error.ts';

/** The routes of the contract that this table implements. */
export type AuditRoutes = `${string} /sys/audit${string}` | `${string} /sys/config/auditing${string}`;

const routes = endpoints({
  'GET /sys/audit': {
    fields: {},
    sudo: true,
    run(call) {
      const data: Record<string, Json> = {};
      for (const { path, type, description, options, local } of coreOf(call).audit.devices()) {
        data[path] = { path, type, description, options, local };
      }
      return { data, onTop: true };
    },
  },
  'POST /sys/audit/{+path}': {
    fields: { type: 'string', description: 'string', options: 'kv-pairs', local: 'bool' },
    sudo: true,
    run(call) {
      const { facts } = nodeOf(call);
      const { unsafeAllowApiAudit } = nodeOf(call).world;
      if (facts.openbao && !unsafeAllowApiAudit) {
        throw errorResponse(
          'cannot enable audit device via API; use declarative, config-based audit device management instead',
        );
      }
      enableAudit(
        coreOf(call),
        { ...call.input, path: call.params.path, type: call.input.type ?? '' },
        false,
      );
      return undefined;
    },
  },
  'DELETE /sys/audit/{+path}': {
    fields: {},
    sudo: true,
    run(call) {
      const { audit } = coreOf(call);
      const path = withSlash(call.params.path);
      if (audit.at(path)?.declared) throw errorResponse('cannot disable configuration-managed audit device');
      audit.remove(path);
      return undefined;
    },
  },
  'POST /sys/audit-hash/{+path}': {
    fields: { input: 'string' },
    run(call) {
      const { audit } = coreOf(call);
      const { input = '' } = call.input;
      if (input === '') throw errorResponse('the "input" parameter is empty');
      const path = withSlash(call.params.path);
      const device = audit.at(path);
      if (device === undefined) throw errorResponse(`unknown audit backend ${JSON.stringify(path)}`);
      return { data: { hash: audit.hash(device, input) }, onTop: true };
    },
  },
  'GET /sys/config/auditing/request-headers': {
    fields: {},
    sudo: true,
    run: call => ({ data: { headers: coreOf(call).audit.headers() }, onTop: true }),
  },
  'GET /sys/config/auditing/request-headers/{header}': {
    fields: {},
    sudo: true,
    run(call) {
      const { header } = call.params;
      const headers = coreOf(call).audit.headers();
      const found = Object.hasOwn(headers, header.toLowerCase()) ? headers[header.toLowerCase()] : undefined;
      if (found === undefined) throw errorResponse('Could not find header in config');
      return { data: { [header]: found }, onTop: true };
    },
  },
  'POST /sys/config/auditing/request-headers/{header}': {
    fields: { hmac: 'bool' },
    sudo: true,
    run(call) {
      const { audit } = coreOf(call);
      audit.setHeaders({
        ...audit.headers(),
        [call.params.header.toLowerCase()]: { hmac: call.input.hmac ?? false },
      });
      return undefined;
    },
  },
  'DELETE /sys/config/auditing/request-headers/{header}': {
    fields: {},
    sudo: true,
    run(call) {
      const { audit } = coreOf(call);
      const { [call.params.header.toLowerCase()]: _removed, ...rest } = audit.headers();
      audit.setHeaders(rest);
      return undefined;
    },
  },
}) satisfies Covering<AuditRoutes>;

export const auditRoutes: RouteTable = routes;

function withSlash(path: string): string {
  return path.endsWith('/') ? path : `${path}/`;
}
