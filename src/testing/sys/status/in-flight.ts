import { clientId } from '../../audit/client-id.ts';
import { endpoints } from '../../endpoint/endpoints.ts';
import type { RouteTable } from '../../endpoint/engine.ts';
import { struct, writeGoJson } from '../../wire/go-json-write.ts';
import { goTime } from '../../wire/go-time.ts';

const routes = endpoints({
  'GET /sys/in-flight-req': {
    fields: {},
    run({ caller, request, core }) {
      const one = struct({
        start_time: goTime(core.now()),
        client_remote_address: `${request.remoteAddress}:${request.remotePort}`,
        request_path: `/v1/${request.path}`,
        request_method: 'GET',
        client_id: clientId(caller),
      });
      const text = writeGoJson({ [core.random.uuid()]: one });
      return { raw: { contentType: 'application/json', body: Buffer.from(text) } };
    },
  },
});

/** Requests in progress. The fake serves one at a time, so the only one is this request itself. */
export const inFlightRoutes: RouteTable = routes;
