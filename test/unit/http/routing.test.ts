import { describe, expect, test } from 'vitest';
import { VaultClient } from '../../../src/client.ts';
import { manualClock } from './manual-clock.ts';
import { networkError, type Step, scriptedTransport } from './scripted-transport.ts';

const [one, two] = ['https://node1:8200', 'https://node2:8200'];
const ok = { body: { data: {} } };

function open(steps: readonly Step[], address = one, nodes: readonly string[] = []) {
  const transport = scriptedTransport(...steps);
  return {
    vault: new VaultClient({ address, nodes, transport, clock: manualClock() }),
    sent: transport.sent,
  };
}

describe('the target of a redirect', () => {
  const to = (location: string) => ({ status: 307, headers: { location } });

  test.each([
    ['the https URL of another node', one, `${two}/v1/kv/b`, `${two}/v1/kv/b`],
    ['relative, with a proxy path prefix', `${one}/vault`, '/vault/v1/kv/b', `${one}/vault/v1/kv/b`],
    ['relative, without the proxy path prefix', `${one}/vault`, '/v1/kv/b', `${one}/vault/v1/kv/b`],
    ['another node with a path prefix', `${one}/vault`, `${two}/vault/v1/kv/b`, `${two}/vault/v1/kv/b`],
  ])('is requested at the correct URL if Location is %s', async (_, address, location, url) => {
    const { vault, sent } = open([to(location), ok], address, [two]);
    await vault.kv1('kv').read('a');
    expect(sent.map(({ origin, path }) => origin + path).slice(1)).toEqual([url]);
  });

  test('throws REDIRECT_REFUSED without a retry if it is an invalid URL', async () => {
    const { vault, sent } = open([to('https://[')]);
    await expect(vault.kv1('kv').read('a')).rejects.toMatchObject({
      code: 'REDIRECT_REFUSED',
      retryable: false,
    });
    expect(sent).toHaveLength(1);
  });
});

describe('a write to a namespace, which needs a sys/health check for namespace support,', () => {
  const community = { body: { version: '1.21.0', performance_standby: false } };
  const blocked = { status: 403, body: '<html>' };
  const reset = networkError('ECONNRESET');
  const write = (vault: VaultClient) => vault.withNamespace('team').kv1('kv').write('a', {});
  const rejected = { code: 'UNSUPPORTED_BY_SERVER', unsent: true, retryable: false };

  test("throws UNSUPPORTED_BY_SERVER if one node blocks sys/health and a slower node reports Vault's community edition", async () => {
    const slower = () => new Promise<typeof community>(resolve => setImmediate(resolve, community));
    const { vault } = open([reset, blocked, slower, ok], one, [two]);
    await expect(write(vault)).rejects.toMatchObject(rejected);
  });

  test('is sent if one node blocks sys/health and the probe of the other fails', async () => {
    const { vault, sent } = open(
      [({ origin, path }) => (!path.startsWith('/v1/sys/health') ? ok : origin === one ? reset : blocked)],
      one,
      [two],
    );
    await write(vault);
    expect(sent.at(-1)).toMatchObject({ method: 'POST', origin: one });
  });

  test('is sent if the server rejects sys/health as an invalid request', async () => {
    const { vault, sent } = open([{ status: 400, body: { errors: ['unsupported query'] } }, ok]);
    await write(vault);
    expect(sent.map(({ method }) => method)).toEqual(['GET', 'POST']);
  });

  test('triggers a new check for namespace support if a gateway redirected the last check to its login page', async () => {
    const login = { status: 302, headers: { location: 'https://login.example/' } };
    const { vault } = open([login, login, community]);
    await expect(write(vault)).rejects.toMatchObject({ code: 'REDIRECT_REFUSED' });
    await expect(write(vault)).rejects.toMatchObject(rejected);
  });
});
