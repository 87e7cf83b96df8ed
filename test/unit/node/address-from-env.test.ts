import { expect, test } from 'vitest';
import { VaultClient } from '../../../src/index.ts';
import { fromEnv } from '../../../src/node/environment/from-env.ts';
import { failure } from '../../support/failure.ts';
import { needsPosix } from '../../support/needs-program.ts';
import { type Loopback, loopback } from './loopback.ts';
import { shown } from './shown.ts';

const echo = (): Promise<Loopback> =>
  loopback(({ headers }, response) =>
    response.end(JSON.stringify({ request_id: 'r', data: { got: headers.authorization } })),
  );
const withUserinfo = (origin: string, userinfo = 'ada:CANARY'): string =>
  origin.replace('//', `//${userinfo}@`);

test.each([
  ['ada:p%40%2F%C3%A4', 'ada:p@/ä'],
  ['ada:p@s:s', 'ada:p@s:s'],
  ['ada', 'ada:'],
])('fromEnv sends credentials in the address as Basic authentication (%#)', async (userinfo, decoded) => {
  const origin = `${(await echo()).origin}/vault`;
  const vault = new VaultClient(fromEnv({ VAULT_ADDR: withUserinfo(origin, userinfo) }));
  expect((await vault.read('a')).data).toEqual({ got: `Basic ${Buffer.from(decoded).toString('base64')}` });
  expect(vault.nodes).toEqual([origin]);
});

test('an "@" in the path of an address is no credential', () => {
  expect(fromEnv({ VAULT_ADDR: 'http://vault.test/@team' })).toEqual({ address: 'http://vault.test/@team' });
});

test('the credentials of an address do not follow a redirect to another node', async () => {
  const other = await echo();
  const { origin } = await loopback(({ url }, response) =>
    response.writeHead(307, { Location: other.origin + url }).end(),
  );
  const vault = new VaultClient({ ...fromEnv({ VAULT_ADDR: withUserinfo(origin) }), nodes: [other.origin] });
  expect((await vault.read('a')).data).toEqual({});
});

test('an explicit Authorization header replaces the credentials of the address', async () => {
  const VAULT_ADDR = withUserinfo((await echo()).origin);
  const headers = { authorization: 'Bearer explicit' };
  for (const options of [
    { ...fromEnv({ VAULT_ADDR }), headers },
    fromEnv({ VAULT_ADDR, VAULT_HEADERS: JSON.stringify(headers) }),
  ])
    expect((await new VaultClient(options).read('a')).data).toEqual({ got: 'Bearer explicit' });
});

test.each(['denied: $', '{"errors":["denied: $"]}'])(
  'the password is hidden if a gateway echoes it as %s',
  async page => {
    const encoded = btoa('ada:CANARY');
    const { origin } = await loopback((_, response) =>
      response.writeHead(401).end(page.replace('$', `CANARY ${encoded}`)),
    );
    const events: unknown[] = [];
    const options = fromEnv({ VAULT_ADDR: withUserinfo(origin) });
    const error = await failure(
      new VaultClient({ ...options, onEvent: event => events.push(event) }).read('a'),
    );
    expect(error.message).toContain('denied');
    expect(shown(error) + JSON.stringify([options, events])).not.toMatch(new RegExp(`CANARY|${encoded}`));
  },
);

test('fromEnv resolves the relative path of a socket', context => {
  needsPosix(context, 'sockets');
  expect(fromEnv({ VAULT_ADDR: 'unix://./run/a@b.sock' }).address).toBe(
    `unix://${process.cwd()}/run/a@b.sock`,
  );
});

test("the values of VAULT_HEADERS are not removed from the server's own errors", async () => {
  const { origin } = await loopback((_, response) =>
    response.writeHead(403).end('{"errors":["invalid token"]}'),
  );
  const options = fromEnv({ VAULT_ADDR: origin, VAULT_HEADERS: '{"X-Auth-Type":"token"}' });
  await expect(new VaultClient(options).read('a')).rejects.toMatchObject({ errors: ['invalid token'] });
});

test.each([
  'deploy:/CANARY@vault',
  'deploy:7/CANARY@vault',
  'ada.l:42/a/CANARY@vault.test/prefix',
  'ada.l:4200/CANARY@vault.test:8200',
  'deploy:123/CANARY@vault',
  'ada.l:99/CANARY@vault.test/@team',
  'deploy:8200/CANARY@vault.test',
  'deploy:443/CANARY@127.0.0.1',
])('a password with a slash is rejected wherever an address is taken, and not shown (%#)', async rest => {
  const [text, address] = [`https://${rest}`, 'https://vault.test'];
  for (const use of [
    () => fromEnv({ VAULT_ADDR: text }),
    () => fromEnv({}, { address: text }),
    () => fromEnv({ HTTPS_PROXY: text }, { address }),
    () => new VaultClient({ address: text }),
    () => new VaultClient({ address, nodes: [text] }),
  ]) {
    const error = await failure((async () => use())());
    expect(error.message).toContain('percent-encode');
    expect(shown(error)).not.toContain('CANARY');
  }
});

test.each([
  'vault:8200/@team',
  'vault:81/team@prod',
  'vault:8200/Team@corp.example',
  'localhost:1443/TEAM@prod',
  'hub:8000/user/ada@example.com/proxy/8200',
  'vault:8200/vault@2.0',
  'gateway/user/ada@example.com',
  'gateway.test:8443/user/ada@example.com',
  'localhost:8443/ada@example.com/vault',
  '[::1]:8443/ada@example.com',
])('the path prefix of %s is no password', rest => {
  expect(fromEnv({ VAULT_ADDR: `https://${rest}` }).address).toBe(`https://${rest}`);
});

test.each(['', '<html>Authorization Required</html>', '{"message":"Unauthorized"}'])(
  "a gateway's 401 is called a wrong password only if that was sent (%#)",
  async page => {
    const { origin } = await loopback((_, response) => response.writeHead(401).end(page));
    const messageOf = async (address: string, headers?: Record<string, string>) =>
      (await failure(new VaultClient(fromEnv({ VAULT_ADDR: address }, { headers })).read('a'))).message;
    expect(await messageOf(withUserinfo(origin))).toContain('wrong password');
    expect(await messageOf(withUserinfo(origin), { Authorization: 'Bearer a' })).not.toContain('password');
    expect(await messageOf(origin)).not.toContain('password');
  },
);
