import { expect, it, vi } from 'vitest';
import { askShares, rehearseShares, type ShareQuestion } from '../../../src/seal/index.ts';
import { withReusableShares } from '../../../src/seal/shares/reusable-shares.ts';
import type { ShareSource } from '../../../src/seal/shares/share-source.ts';
import { failure } from '../../support/failure.ts';
import { responseOf } from '../../support/response-of.ts';
import { openCluster } from './open-cluster.ts';

const holders = ['Alice', 'Bob', 'Carol', 'Dan', 'Eve'];
const mistyped = (share = ''): string => `${share.startsWith('a') ? 'b' : 'a'}${share.slice(1)}`;

it('rehearseShares reports a holder under "wrong" for malformed input, unless they then enter a valid share', async () => {
  const { vault, keys } = openCluster();
  async function* typed() {
    yield { holder: 'Alice', share: 'no share' };
    yield { holder: 'Eve', share: 'no share' };
    for (const [at, holder] of holders.slice(0, 3).entries()) yield { holder, share: keys[at] ?? '' };
  }
  expect(await rehearseShares(vault, typed())).toEqual({ proven: holders.slice(0, 3), wrong: ['Eve'] });
});

it('rehearseShares prompts a holder again who enters the share of another holder while all retype after a typo', async () => {
  const { vault, keys } = openCluster();
  const [alice, bob, carol] = keys;
  const inputs = [mistyped(alice), bob, carol, alice, alice, bob, carol];
  const questions: ShareQuestion[] = [];
  const ask = async (question: ShareQuestion) => inputs[questions.push(question) - 1];
  const three = holders.slice(0, 3);
  expect((await rehearseShares(vault, askShares({ threshold: 3, holders: three, ask }))).proven).toEqual(
    three,
  );
  expect(questions[5]).toMatchObject({
    holder: 'Bob',
    answered: three,
    problem: expect.stringContaining('is the same share as Alice'),
  });
});

it.each([
  ['retypes a share', 3, false],
  ['retypes a share', 3, true],
  ['was skipped and is prompted again', 4, false],
  ['was skipped and is prompted again', 4, true],
])(
  'rehearseShares throws ABORTED and closes the prompt if aborted while a holder %s (%i holders, withReusableShares: %s)',
  async (_, count, reusable) => {
    const { vault, keys } = openCluster();
    const stop = new AbortController();
    const inputs = [mistyped(keys[0]), keys[1], keys[2], ''].slice(0, count);
    const ask = async () => inputs.shift() ?? (await new Promise<string>(() => stop.abort()));
    const source = askShares({ threshold: 3, holders: holders.slice(0, count), ask });
    const close = vi.spyOn(source, 'return');
    const rehearse = (shares: ShareSource = []) => rehearseShares(vault, shares, { signal: stop.signal });
    const aborted = reusable ? withReusableShares(source, rehearse) : rehearse(source);
    expect((await failure(aborted)).code).toBe('ABORTED');
    expect(close).toHaveBeenCalledOnce();
  },
);

it('withReusableShares lets a second rehearseShares call reuse the shares, including an extra one entered after a typo', async () => {
  const { vault, keys } = openCluster();
  const inputs = [mistyped(keys[0]), keys[1], keys[2], '', keys[3]];
  const source = askShares({ threshold: 3, holders: holders.slice(0, 4), ask: async () => inputs.shift() });
  await withReusableShares(source, async (shares = []) => {
    await rehearseShares(vault, shares);
    expect((await rehearseShares(vault, shares)).proven).toEqual(['Bob', 'Carol', 'Dan']);
  });
});

it.each([
  ['the token expired before it sent a share', /init$/, /./, /token expired.*has changed no share/],
  ['the token expired while it sent the shares', /update$/, /./, /token expired.*has changed no share/],
  ['only one path is denied', /update$/, /update$/, /update: 403 permission denied/],
])('rehearseShares says why a request was denied if %s', async (_, firstDenied, denied, message) => {
  let [hasShares, isDenying] = [false, false];
  const { vault, keys } = openCluster(send => async request => {
    isDenying ||= hasShares && firstDenied.test(request.path);
    const isDenied = isDenying && /rotate|rekey/.test(request.path) && denied.test(request.path);
    return isDenied ? responseOf(403, '{"errors":["permission denied"]}') : await send(request);
  });
  async function* typed() {
    hasShares = true;
    yield* keys;
  }
  await expect(rehearseShares(vault, typed())).rejects.toThrow(message);
});

it('rehearseShares points to the server configuration if Vault responds to sys/rekey with a 403', async () => {
  const { vault, keys } = openCluster(send => async request => {
    if (request.path.includes('/rotate/')) return responseOf(404, '{"errors":["unsupported path"]}');
    if (request.path.includes('/rekey/')) return responseOf(403, '{"errors":["permission denied"]}');
    return await send(request);
  });
  await expect(rehearseShares(vault, keys)).rejects.toThrow(/sys\/rekey.*in the configuration of the server/);
});

it('rehearseShares does not fall back from sys/rotate to sys/rekey after a 400', async () => {
  const { fake, vault, keys } = openCluster(
    send => async request =>
      request.path.includes('/rotate/') ? responseOf(400, '{"errors":["bad request"]}') : await send(request),
  );
  await expect(rehearseShares(vault, keys)).rejects.toThrow('400 bad request');
  expect(fake.requests.match({ path: 'sys/rekey/init' })).toEqual([]);
});
