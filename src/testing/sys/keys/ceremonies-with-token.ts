import { nodeOf } from '../../cluster/node-of.ts';
import type { Endpoint, RouteTable } from '../../endpoint/engine.ts';
import { generateRootHandlers } from './generate-root.ts';
import { rekeyHandlers } from './rekey.ts';

type Handlers = typeof rekeyHandlers;

const handlers: Handlers = {
  ...rekeyHandlers,
  ...generateRootHandlers,
  'sys/generate-root': generateRootHandlers['sys/generate-root/attempt'] ?? {},
};

/** Whether a path belongs to a rekey or to the generation of a root token, as Vault has them. */
export function isCeremony(path: string): boolean {
  return Object.hasOwn(handlers, path);
}

/** Adds Vault 2's routes to those of the other flavors. They respond as on Vault 1, but check and audit the token. */
export function withCeremoniesOfVault2(routes: RouteTable): RouteTable {
  const all = { ...routes };
  for (const [path, methods] of Object.entries(handlers)) {
    for (const method of ['GET', 'POST', 'DELETE']) {
      const handler = methods[method] ?? (method === 'POST' ? methods['*'] : undefined);
      if (handler === undefined) continue;
      const route = `${method} /${path}`;
      const [usual, endpoint] = [routes[route], withTokenCheck(method, handler)];
      all[route] = usual ? { ...usual, instead: { 'vault-2.0': endpoint } } : endpoint;
    }
  }
  return all;
}

function withTokenCheck(method: string, handler: Handlers[string][string]): Endpoint {
  return {
    fields: {},
    unauthenticated: false,
    sudo: false,
    freeForm: true,
    only: ['vault-2.0'],
    exists: undefined,
    run(call) {
      const { request } = call;
      const sent = request.body.length > 0 ? request.body : Buffer.from('{}');
      const { status, body } = handler(nodeOf(call), {
        ...request,
        method,
        target: `/v1/${request.path}`,
        body: sent,
      });
      return status === 204
        ? undefined
        : { raw: { contentType: 'application/json', body, chunked: body.length > 2048 } };
    },
  };
}
