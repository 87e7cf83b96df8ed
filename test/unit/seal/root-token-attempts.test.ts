import { describe, expect, it, vi } from 'vitest';
import { findRootTokens } from '../../../src/seal/root-token/find-root-tokens.ts';
import { generateRootToken } from '../../../src/seal/root-token/generate-root-token.ts';
import { withRootToken } from '../../../src/seal/root-token/with-root-token.ts';
import { sysKeys } from '../../../src/sys/sys-keys.ts';
import { failure } from '../../support/failure.ts';
import { responseOf } from '../../support/response-of.ts';
import { networkError } from '../http/scripted-transport.ts';
import {
  applyAndFailWith,
  failWith,
  type Handler,
  interceptedCluster,
  loseResponse,
  nth,
} from './intercepted-cluster.ts';

const [start, update] = [/^POST .*attempt$/, /update$/];

/** A process remembers the nonces that it could not cancel, so each cluster needs nonces of its own. */
function site() {
  const cluster = interceptedCluster({ seed: expect.getState().currentTestName ?? '' });
  const api = sysKeys(cluster.direct).generateRootToken;
  return {
    ...cluster,
    api,
    /** Replaces any pending generation with that of another operator, who enters `entered` shares. */
    async startOther(entered: number): Promise<void> {
      await api.cancel();
      const { nonce = '' } = await api.start();
      for (const key of cluster.keys.slice(0, entered)) await api.update({ key, nonce });
    },
  };
}

describe('generateRootToken, if the response to its request to start an attempt is lost,', () => {
  it('recognizes the pending attempt as its own, and succeeds without the "takeOver" option', async () => {
    const { vault, direct, keys, intercept } = site();
    intercept(start, loseResponse, nth(1));
    await generateRootToken(vault, keys);
    expect(await findRootTokens(direct)).toHaveLength(1);
  });

  it('leaves no attempt pending if it times out', async () => {
    const { vault, keys, intercept, api } = site();
    intercept(start, loseResponse);
    expect((await failure(generateRootToken(vault, keys, { timeoutMs: 100 }))).code).toBe('NETWORK');
    expect((await api.status()).started).toBe(false);
  });

  it("does not cancel another operator's pending attempt that has received a share", async () => {
    const { vault, keys, intercept, api, startOther } = site();
    intercept(start, () => startOther(1).then(() => Promise.reject(networkError('ECONNRESET'))), nth(1));
    await expect(generateRootToken(vault, keys)).rejects.toThrow('another generation');
    expect((await api.status()).progress).toBe(1);
  });
});

it("generateRootToken does not cancel another operator's attempt that has replaced its own", async () => {
  const { vault, keys, intercept, api, startOther } = site();
  intercept(update, send => startOther(0).then(send), nth(1));
  await expect(generateRootToken(vault, keys)).rejects.toThrow('another generation');
  expect((await api.status()).started).toBe(true);
});

it('generateRootToken does not cancel a running call whose nonce was abandoned on a fake with the same seed', async () => {
  const earlier = site();
  earlier.intercept(update, failWith(403));
  earlier.intercept(/^DELETE .*attempt$/, failWith(403));
  await failure(generateRootToken(earlier.vault, earlier.keys));

  const { vault, direct, keys, intercept } = site();
  let second: Promise<unknown> | undefined;
  const startSecond: Handler = send => {
    second = generateRootToken(direct, keys);
    return second.then(send, send);
  };
  intercept(update, startSecond, nth(1));
  await generateRootToken(vault, keys);
  await expect(second).rejects.toThrow('another generation');
});

describe('generateRootToken warns that a root token may exist that nobody received, and creates no second one,', () => {
  it.each<[string, (stepDown: () => void) => Handler]>([
    ['a proxy replaces the last response with a 500', () => applyAndFailWith(500)],
    ['a proxy truncates the last response', () => send => send().then(() => responseOf(200, '{"data":{'))],
    ['a proxy sends the last share twice', () => send => send().then(send)],
    [
      'the leader steps down with a 500 after it has applied the last share',
      stepDown => (send, request) => applyAndFailWith(500)(send, request).finally(stepDown),
    ],
  ])('if %s', async (_, handler) => {
    const { fake, vault, direct, keys, intercept } = site();
    intercept(
      update,
      handler(() => fake.stepDown()),
      nth(3),
    );
    expect(await failure(generateRootToken(vault, keys))).toMatchObject({
      message: expect.stringContaining('a root token now that nobody has'),
      retryable: true,
      cause: expect.any(Error),
    });
    expect(await findRootTokens(direct)).toHaveLength(1);
  });
});

it('generateRootToken starts a new attempt and succeeds if the last share gets ECONNREFUSED', async () => {
  const { vault, direct, keys, intercept, sent } = site();
  const refuse: Handler = () => Promise.reject(networkError('ECONNREFUSED', 'connect'));
  intercept(update, refuse, count => count >= 3 && sent(start).length === 1);
  await generateRootToken(vault, keys);
  expect(await findRootTokens(direct)).toHaveLength(1);
});

it.each<[string, Handler, string]>([
  ['is denied', failWith(403, 'permission denied'), 'PERMISSION_DENIED'],
  ['gets an HTML page', async () => responseOf(200, '<html></html>'), 'PROTOCOL'],
])('generateRootToken throws, and does not retry, if the first share %s', async (_, handler, code) => {
  const { vault, keys, intercept } = site();
  intercept(update, handler, nth(1));
  expect((await failure(generateRootToken(vault, keys))).code).toBe(code);
});

it('generateRootToken returns as soon as every standby accepts the token', async () => {
  const { fake, vault, keys, intercept, sent } = site();
  const lookup = new RegExp(`${fake.node('node3').url}/.*lookup-self$`);
  intercept(lookup, failWith(403, 'permission denied'), count => count <= 4);
  await generateRootToken(vault, keys);
  expect(sent(lookup)).toHaveLength(5);
});

it('generateRootToken discards the random bytes that would bias its one-time password', async () => {
  const { vault, keys, sent } = site();
  vi.spyOn(crypto, 'getRandomValues').mockImplementation(() => Uint8Array.of(248, 1, 255));
  await generateRootToken(vault, keys);
  expect(sent(start)[0]?.body).toMatch(/"otp":"B+"/);
});

it('withRootToken gives each request that revokes the token a timeout of at most 5 s, to leave time for retries', async () => {
  const { vault, keys, sent } = site();
  await withRootToken(vault, keys, async () => {});
  for (const route of [/lookup-self$/, /revoke-self$/])
    expect(sent(route).at(-1)?.timeoutMs).toBeLessThanOrEqual(5000);
});
