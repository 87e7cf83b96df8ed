import { describe, expect, test } from 'vitest';
import type { Transport, TransportResponse } from '../../src/http/transport.ts';
import { expectNothingLeaked, learnSecret, watchError, watchEvent, watchTransport } from './leak-watch.ts';

/** Returns a transport that responds to every request with this body. */
function respondingWith(body: unknown): Transport {
  return async () =>
    ({
      status: 200,
      header: () => 'application/json',
      text: async () => JSON.stringify(body),
      stream: () => new ReadableStream(),
    }) satisfies TransportResponse;
}

const request = { method: 'POST', origin: 'http://node1:8200', headers: {} };

describe('the leak detector', () => {
  test.each([
    ['the token of a request', { headers: { 'X-Vault-Token': 'watched-token' } }, {}, 'watched-token'],
    ['a share that is sent', { body: '{"key":"watched-share-sent"}' }, {}, 'watched-share-sent'],
    ['a secret_id that is sent', { body: '{"secret_id":"watched-secret-id"}' }, {}, 'watched-secret-id'],
    ['a new token', {}, { auth: { client_token: 'watched-new-token' } }, 'watched-new-token'],
    ['a wrapping token', {}, { wrap_info: { token: 'watched-wrapping' } }, 'watched-wrapping'],
    ['a share in a response', {}, { keys: ['watched-share-1', 'watched-share-2'] }, 'watched-share-2'],
    ['a string that contains "canary"', {}, { data: { a: { b: ['a canary here'] } } }, 'a canary here'],
  ])('treats %s as a secret, and detects it in an error message', async (_what, sent, body, secret) => {
    const response = await watchTransport(respondingWith(body))({ ...request, path: '/v1/x', ...sent });
    await response.text();
    watchError(new Error(`this tells ${secret}`));
    expect(() => expectNothingLeaked()).toThrow('places that held a secret');
    expectNothingLeaked(); // Each leak is reported only once.
  });

  test('detects a secret in the cause, the fields and the JSON of an error', () => {
    learnSecret('watched-deep-secret');
    const deep = { one: { two: ['watched-deep-secret'] } };
    for (const error of [
      new Error('plain', { cause: new Error('watched-deep-secret') }),
      Object.assign(new Error('plain'), { deep }),
      Object.defineProperty(new Error('plain'), 'hidden', { value: deep, enumerable: false }),
      Object.assign(new Error('plain'), { toJSON: () => deep }),
    ]) {
      watchError(error);
      expect(() => expectNothingLeaked()).toThrow('places that held a secret');
    }
  });

  test('detects a secret in an event', () => {
    learnSecret('watched-event-secret');
    watchEvent({
      type: 'redirect',
      at: new Date(0),
      route: 'GET /x',
      from: 'http://a',
      to: 'http://watched-event-secret',
    });
    expect(() => expectNothingLeaked()).toThrow('places that held a secret');
  });

  test('does not treat the keys of a LIST response as secrets', async () => {
    const list = watchTransport(respondingWith({ data: { keys: ['just-a-name'] } }));
    await (await list({ ...request, path: '/v1/x?list=true' })).text();
    watchError(new Error('just-a-name'));
    expectNothingLeaked();
  });
});
