import type { VaultClient } from '../../../src/client.ts';
import type { TransportRequest, TransportResponse } from '../../../src/http/transport.ts';
import type { FakeCluster, FakeClusterOptions } from '../../../src/testing/index.ts';
import { unsealedCluster } from '../../support/fake-cluster.ts';
import { responseOf } from '../../support/response-of.ts';
import { networkError } from '../http/scripted-transport.ts';

/** Handles a request in place of the cluster. `send` passes it on. */
export type Handler = (
  send: () => Promise<TransportResponse>,
  request: TransportRequest,
) => Promise<TransportResponse>;

export interface InterceptedCluster {
  readonly fake: FakeCluster;
  readonly keys: readonly string[];
  /** A root client whose requests can be intercepted. */
  readonly vault: VaultClient;
  /** A root client that reaches the cluster directly, as another operator does. */
  readonly direct: VaultClient;
  /** Handles the requests whose method and URL match. `when` selects among them, counting from 1. */
  intercept(route: RegExp, handler: Handler, when?: (count: number) => boolean): void;
  /** Returns the matching requests that `vault` has sent. */
  sent(route: RegExp): readonly TransportRequest[];
}

/** An unsealed fake with 3 of 5 shares, unless `scheme` says otherwise. */
export function interceptedCluster(
  options: FakeClusterOptions = {},
  scheme: { readonly shares?: number; readonly threshold?: number } = {},
): InterceptedCluster {
  const { fake, shares: keys, vault: direct, connect } = unsealedCluster({ seed: 1, ...options }, scheme);
  const matches = (route: RegExp, { method, origin, path }: TransportRequest): boolean =>
    route.test(`${method} ${origin}${path}`);
  const requests: TransportRequest[] = [];
  let transport = fake.transport;
  return {
    fake,
    keys,
    vault: connect({
      transport(request) {
        requests.push(request);
        return transport(request);
      },
    }),
    direct,
    intercept(route, handler, when = () => true) {
      const next = transport;
      let count = 0;
      transport = request =>
        matches(route, request) && when(++count) ? handler(() => next(request), request) : next(request);
    },
    sent: route => requests.filter(request => matches(route, request)),
  };
}

/** A single node that denies snapshots. Rekeys on it cost the least CPU time, but have no key generation. */
export function singleNode(scheme?: Parameters<typeof interceptedCluster>[1]): InterceptedCluster {
  const cluster = interceptedCluster({ nodes: 1 }, scheme);
  cluster.intercept(/snapshot$/, failWith(403, 'permission denied'));
  return cluster;
}

export const nth =
  (wanted: number) =>
  (count: number): boolean =>
    count === wanted;

/** Responds with an error, and does not pass the request on. */
export const failWith =
  (status: number, message = 'failed'): Handler =>
  async () =>
    responseOf(status, JSON.stringify({ errors: [message] }));

/** Passes the request on, and replaces its response with an error, as a proxy may. */
export const applyAndFailWith =
  (status: number): Handler =>
  async (send, request) => {
    await send();
    return await failWith(status)(send, request);
  };

/** Passes the request on, and resets the connection. */
export const loseResponse: Handler = async send => {
  await send();
  throw networkError('ECONNRESET');
};

/** Replaces fields of the response. */
export const withFields =
  (fields: object): Handler =>
  async send => {
    const body = JSON.parse(await (await send()).text());
    Object.assign(body.data ?? body, fields);
    return responseOf(200, JSON.stringify(body));
  };
