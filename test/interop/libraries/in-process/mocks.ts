/** Handlers as people write them by hand, and the libraries that serve them. */

type Reply = readonly [status: number, body?: object];
type Handler = (token: unknown, body: { data?: object }) => Reply | Promise<Reply>;
type Route = readonly [method: 'get' | 'post', path: string, Handler];

/** Starts a library. Returns a function that stops it. */
type Mock = (origin: string, routes: readonly Route[]) => Promise<() => void>;

/** Returns handlers for exactly the requests of the service. `calls` receives the path of each handled request. */
export function handlers(calls: Set<string>): readonly Route[] {
  const stored: unknown[] = [];
  const metadata = (version = stored.length) => ({
    version,
    created_time: '2026-01-02T03:04:05Z',
    deletion_time: '',
    destroyed: false,
  });
  const ifStored = (data: object) =>
    stored.length > 0 ? ([200, { data }] as const) : ([404, { errors: [] }] as const);
  const versions = () => Object.fromEntries(stored.map((_, index) => [index + 1, metadata(index + 1)]));
  const routes: readonly Route[] = [
    [
      'post',
      '/v1/auth/approle/login',
      () => [200, { auth: { client_token: 'mocked', lease_duration: 3600 } }],
    ],
    ['post', '/v1/secret/data/counter', (_, { data }) => [200, { data: metadata(stored.push(data)) }]],
    ['get', '/v1/secret/data/counter', () => ifStored({ data: stored.at(-1), metadata: metadata() })],
    [
      'get',
      '/v1/secret/metadata/counter',
      () => ifStored({ current_version: stored.length, versions: versions() }),
    ],
    ['post', '/v1/auth/token/revoke-self', () => [204]],
    ['post', '/v1/hangs', () => new Promise(() => {})],
  ];
  return routes.map(([method, path, handler]) => [
    method,
    path,
    (token, body) => {
      if (token !== 'mocked' && !path.endsWith('/login')) return [403, { errors: ['permission denied'] }];
      calls.add(path);
      return handler(token, body);
    },
  ]);
}

async function respond(handler: Handler, request: Request): Promise<Reply> {
  return handler(request.headers.get('x-vault-token'), JSON.parse((await request.text()) || '{}'));
}

function nock(name: string): Mock {
  return async (origin, routes) => {
    const { default: nock } = await import(name);
    if (!nock.isActive()) nock.activate();
    nock.disableNetConnect();
    for (const [method, path, handler] of routes) {
      const route = nock(origin).persist()[method](path).query(true);
      if (name === 'nock-15') route.reply((request: Request) => respond(handler, request));
      else {
        route.reply(function (
          this: { req: { headers: Record<string, string> } },
          _: string,
          body: object | string,
        ) {
          return handler(
            this.req.headers['x-vault-token'],
            typeof body === 'string' ? JSON.parse(body || '{}') : body,
          );
        });
      }
    }
    return () => {
      nock.cleanAll();
      nock.restore();
    };
  };
}

function msw(name: string): Mock {
  return async (origin, routes) => {
    const { http, HttpResponse } = await import(name);
    const { setupServer } = await import(`${name}/node`);
    const server = setupServer(
      ...routes.map(([method, path, handler]) =>
        http[method](origin + path, async ({ request }: { request: Request }) => {
          const [status, body] = await respond(handler, request);
          return body ? HttpResponse.json(body, { status }) : new HttpResponse(null, { status });
        }),
      ),
    );
    server.listen({ [name === 'msw-2' ? 'onUnhandledRequest' : 'onUnhandledFrame']: 'error' });
    return () => server.close();
  };
}

export const mocks: Readonly<Record<string, Mock>> = {
  'nock-13': nock('nock-13'),
  'nock-14': nock('nock-14'),
  'nock-15': nock('nock-15'),
  'msw-2': msw('msw-2'),
  'msw-3': msw('msw-3'),
};
