import { beforeAll, describe, expect, it } from 'vitest';
import { TokenApi } from '../../src/auth/token.ts';
import { isVaultError } from '../../src/core/errors.ts';
import { failure, responseError } from './errors.ts';
import { type ReadySubject, sharedNode, unique } from './shared.ts';

let subject: ReadySubject;
beforeAll(async () => {
  subject = await sharedNode();
});

const notValid = 'wrapping token is not valid or does not exist';

describe('a wrapped answer', () => {
  it('tells its origin without being opened, and opens once', async () => {
    const { root, vault } = subject;
    const info = await root.sys.wrapping.wrap({ password: 'canary-wrapped', n: 1 }, { ttl: '5m' });
    expect(info).toMatchObject({ ttl: 300, creation_path: 'sys/wrapping/wrap' });
    for (let look = 0; look < 2; look++) {
      expect(await vault.sys.wrapping.lookup(info.token)).toMatchObject({
        creation_path: 'sys/wrapping/wrap',
        creation_ttl: 300,
        creation_time: info.creation_time,
      });
    }
    const opened = await vault.sys.wrapping.unwrap(info.token);
    expect(opened.data).toEqual({ password: 'canary-wrapped', n: 1 });

    const again = await responseError('WRAPPING_TOKEN_INVALID', vault.sys.wrapping.unwrap(info.token));
    expect(again.name).toBe('InvalidRequestError');
    expect(again.message).toBe(
      `POST /sys/wrapping/unwrap: 400 ${notValid} (it has expired, was already used, or never existed)`,
    );
    await responseError('WRAPPING_TOKEN_INVALID', vault.sys.wrapping.lookup(info.token));
  });

  it('gives back what was wrapped, or refuses it', async () => {
    const { wrapping } = subject.root.sys;
    const error = await failure(wrapping.wrap({ a: [new Map([['b', 1]])] }, { ttl: '5m' }));
    expect(error.message).toMatch(/^data\.a\[0\]: /);
    const whole = { n: 2n ** 60n, none: null };
    const info = await wrapping.wrap(whole, { ttl: '5m' });
    expect((await wrapping.unwrap(info.token)).data).toEqual(whole);
  });

  it('opens for one of many who try at once', async () => {
    const info = await subject.root.sys.wrapping.wrap({ n: 1 }, { ttl: '5m' });
    const tries = await Promise.allSettled(
      Array.from({ length: 8 }, () => subject.vault.sys.wrapping.unwrap(info.token)),
    );
    const opened = tries.filter(({ status }) => status === 'fulfilled');
    expect(opened).toHaveLength(1);
    for (const tried of tries) {
      if (tried.status === 'rejected') expect(isVaultError(tried.reason)).toBe(true);
    }
  });

  it('may be any answer of the contract', async () => {
    const { root, vault } = subject;
    const made = await root.auth.token.createWrapped({ policies: ['default'], ttl: '10m' }, { ttl: '2m' });
    expect(made).toMatchObject({ ttl: 120, creation_path: 'auth/token/create' });
    const inside = (await vault.sys.wrapping.unwrap(made.token)).auth;
    expect(inside?.policies).toEqual(['default']);
    expect(inside?.accessor).toBe(made.wrapped_accessor);
    expect((await vault.withToken(inside?.client_token).auth.token.lookupSelf()).ttl).toBeGreaterThan(500);

    const mounts = await root.request('GET /sys/mounts', { wrapTtl: '60s' });
    expect(mounts.data).toBeNull();
    const opened = await vault.sys.wrapping.unwrap<object>(mounts.wrap_info?.token ?? '');
    expect(opened.data).toHaveProperty(['sys/']);
  });

  it('is gone after its time', async () => {
    const info = await subject.root.sys.wrapping.wrap({ n: 1 }, { ttl: '1s' });
    await subject.passTime(2500);
    await responseError('WRAPPING_TOKEN_INVALID', subject.vault.sys.wrapping.unwrap(info.token));
  });

  it('is wrapped anew with its origin and its content kept, and the old token is dead', async () => {
    const { root, vault } = subject;
    const first = await root.sys.wrapping.wrap({ n: 7 }, { ttl: '5m' });
    const second = await root.sys.wrapping.rewrap(first.token);
    expect(second.token).not.toBe(first.token);
    expect(second).toMatchObject({ ttl: 300, creation_path: 'sys/wrapping/wrap' });
    await responseError('WRAPPING_TOKEN_INVALID', vault.sys.wrapping.unwrap(first.token));
    expect((await vault.sys.wrapping.unwrap(second.token)).data).toEqual({ n: 7 });
  });

  it('is no use anywhere else: its token opens it and may do nothing more', async () => {
    const info = await subject.root.sys.wrapping.wrap({ n: 1 }, { ttl: '5m' });
    const holder = subject.vault.withToken(info.token);
    await responseError('PERMISSION_DENIED', holder.sys.mounts.list());
    await responseError('WRAPPING_TOKEN_INVALID', subject.vault.sys.wrapping.unwrap(info.token));
  });

  it('is never an ordinary token', async () => {
    const { client_token } = await subject.root.auth.token.create({ policies: ['default'], ttl: '10m' });
    await responseError('WRAPPING_TOKEN_INVALID', subject.vault.sys.wrapping.lookup(client_token));
    await responseError('WRAPPING_TOKEN_INVALID', subject.vault.sys.wrapping.unwrap(client_token));
    await responseError('WRAPPING_TOKEN_INVALID', subject.vault.sys.wrapping.unwrap('canary-no-such-token'));
  });

  it.each([
    ['zz', 'error parsing X-Vault-Wrap-TTL header: time: invalid duration "zz"'],
    ['0', 'endpoint requires response wrapping to be used'],
  ])('is refused for the time %j, by the client and by the server', async (ttl, reason) => {
    const { root } = subject;
    expect((await failure(root.auth.token.createWrapped({}, { ttl }))).code).toBe('INVALID_INPUT');
    const call = { route: 'POST /sys/wrapping/wrap', body: { n: 1 }, headers: { 'X-Vault-Wrap-TTL': ttl } };
    expect((await responseError('INVALID_REQUEST', root.send(call))).errors).toEqual([reason]);
  });

  it('is missed when the server did not wrap', async () => {
    const { root } = subject;
    // Like a proxy that removes the header.
    const request = (route: 'POST /auth/token/create') => root.request(route, { body: { ttl: '1m' } });
    const error = await failure(new TokenApi({ request } as never).createWrapped({}, { ttl: '1m' }));
    expect(error.code).toBe('PROTOCOL');
    expect(error.message).toBe(
      'the response should have been wrapped but arrived unwrapped, and was discarded',
    );
  });

  it('is not made of an error or of nothing', async () => {
    const call = subject.root.request('GET /{+kv1}/{+path}', {
      params: { kv1: 'cubbyhole', path: unique('nothing') },
      wrapTtl: '1m',
    });
    await responseError('NOT_FOUND', call);
  });
});

describe('the cubbyhole', () => {
  it('is private to one token', async () => {
    const { root } = subject;
    const path = unique('mine');
    await root.request('POST /cubbyhole/{+path}', { params: { path }, body: { word: 'canary-cubbyhole' } });
    const found = await root.request('GET /cubbyhole/{+path}', { params: { path } });
    expect(found.data).toEqual({ word: 'canary-cubbyhole' });
    expect((await root.request('LIST /cubbyhole')).data.keys).toContain(path);
    const { client_token } = await root.auth.token.create({ policies: ['default'], ttl: '10m' });
    const other = subject.vault.withToken(client_token);
    await responseError('NOT_FOUND', other.request('GET /cubbyhole/{+path}', { params: { path } }));
    await root.request('DELETE /cubbyhole/{+path}', { params: { path } });
    await responseError('NOT_FOUND', root.request('GET /cubbyhole/{+path}', { params: { path } }));
  });
});
