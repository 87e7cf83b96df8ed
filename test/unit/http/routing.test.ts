import { describe, expect, test, vi } from 'vitest';
import { VaultClient } from '../../../src/client.ts';
import { VaultError } from '../../../src/core/errors.ts';
import { NodeProbes, type QueryNode, quickProbeMs } from '../../../src/http/routing/node-probes.ts';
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
      [({ origin, path }) => (path !== '/v1/sys/health' ? ok : origin === one ? reset : blocked)],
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

describe('NodeProbes, which stops waiting for sys/leader probes that hang,', () => {
  const view = { ha_enabled: true, is_self: true };
  const timeout = new VaultError('TIMEOUT', 'no response');
  const failingOnce = (error: Error) =>
    new NodeProbes(vi.fn<QueryNode>().mockRejectedValueOnce(error).mockResolvedValue(view));

  test.each([
    ['a broken connection', new VaultError('NETWORK', 'reset'), {}],
    ['the timeout of a quick probe', timeout, { timeoutMs: quickProbeMs }],
  ])('still waits for the next sys/leader probe after %s', async (_, error, options) => {
    const probes = failingOnce(error);
    await probes.leader(one, options);
    probes.requestSucceeded();
    expect(await probes.leader(one)).toBe(view);
  });

  test('still waits for the next sys/leader probe if one node timed out while another responded', async () => {
    const probes = new NodeProbes(async (_, origin) => {
      if (origin === two) return view;
      await new Promise(setImmediate);
      throw timeout;
    });
    await Promise.all([probes.leader(one), probes.leader(two)]);
    probes.requestSucceeded();
    expect(await probes.leader(two)).toBe(view);
  });

  test('keeps probing sys/leader in the background after timeouts, and returns results again once a probe succeeds', async () => {
    const queryNode = vi.fn<QueryNode>().mockRejectedValue(timeout);
    const probes = new NodeProbes(queryNode);
    const poll = async () => {
      const result = await probes.leader(one);
      await new Promise(setImmediate);
      return result;
    };
    await poll();
    probes.requestSucceeded();
    await poll();
    queryNode.mockResolvedValue(view);
    expect([await poll(), await poll()]).toEqual(['unanswered', view]);
  });
});
