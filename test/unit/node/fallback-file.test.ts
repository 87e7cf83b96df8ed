import { mkdir, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { fallbackFile } from '../../../src/node/files/fallback-file.ts';
import { type CachedKv2, type CacheEvent, secretCache } from '../../../src/secrets/index.ts';
import { notUtf8, otherEncodings } from '../../support/encodings.ts';
import { failure } from '../../support/failure.ts';
import { VirtualClock } from '../../support/virtual-clock.ts';
import { ScriptedServer } from '../session/scripted-server.ts';
import { putSettled } from './put-settled.ts';
import { readWhileWritten } from './read-while-written.ts';
import { shown } from './shown.ts';

let folder: string;
let path: string;

beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'fallback-'));
  path = join(folder, 'db.json');
});

afterEach(async () => {
  await rm(folder, { recursive: true, force: true });
});

const put = (text: string): Promise<void> => putSettled(path, text);

/** A cache over a server that is sealed. */
function sealedCache(): { kv: CachedKv2; events: CacheEvent[]; server: ScriptedServer } {
  const server = new ScriptedServer(new VirtualClock());
  const events: CacheEvent[] = [];
  const kv = secretCache(server.client({ token: 't' }), { onEvent: event => events.push(event) }).kv(
    'secret',
  );
  server.fault = () => ({ status: 503, errors: ['Vault is sealed'] });
  return { kv, events, server };
}

describe('the fallbackFile that secretCache reads when Vault is unavailable', () => {
  it('is reread for each KV read, which returns from: "fallback" and emits a "fallback" event', async () => {
    const { kv, events } = sealedCache();
    const fallback = fallbackFile<{ password: string; port: bigint }>(path);
    await put('{ "password": "one", "port": 9007199254740993 }');
    expect(await kv.read('db', { fallback })).toEqual({
      data: { password: 'one', port: 9007199254740993n },
      metadata: undefined,
      from: 'fallback',
      ageMs: 0,
    });
    await put('{ "password": "two" }');
    expect(await kv.read('db', { fallback })).toMatchObject({ data: { password: 'two' }, from: 'fallback' });
    const fallbackEvents = events.filter(({ type }) => type === 'fallback');
    expect(fallbackEvents).toMatchObject([
      { mount: 'secret', path: 'db', code: 'SEALED' },
      { mount: 'secret', path: 'db', code: 'SEALED' },
    ]);
    expect(JSON.stringify(events)).not.toContain('one');
  });

  it('is not served to a read without the fallback option', async () => {
    await put('{ "password": "one" }');
    await expect(sealedCache().kv.read('db')).rejects.toMatchObject({ code: 'SEALED' });
  });

  it.each([
    ['is missing', async () => {}, 'there is no such file'],
    ['is a directory', () => mkdir(path), 'is a directory, not a file'],
    ['is empty', () => put(''), 'must hold one JSON object, the data of the secret'],
    [
      'is half-written',
      () => put('{ "password": "canary'),
      'must hold one JSON object, the data of the secret',
    ],
    ['holds a list', () => put('["canary"]'), 'must hold one JSON object, the data of the secret'],
    ['is far too large', () => put(' '.repeat(2 ** 20 + 1)), 'is larger than 1 MB; is this the right file?'],
  ])(
    'causes a fallback-failed event if it %s, and the KV read throws SEALED',
    async (_what, prepare, words) => {
      await prepare();
      const fallback = fallbackFile(path);
      await expect(fallback()).rejects.toMatchObject({ code: 'INVALID_INPUT', message: `${path}: ${words}` });
      const { kv, events } = sealedCache();
      await expect(kv.read('db', { fallback })).rejects.toMatchObject({ code: 'SEALED' });
      expect(events.map(({ type, code }) => [type, code])).toEqual([
        ['refresh-failed', 'SEALED'],
        ['fallback-failed', 'INVALID_INPUT'],
      ]);
    },
  );

  it('may have a byte order mark', async () => {
    await putSettled(path, Buffer.from('\uFEFF{ "password": "Grüße" }'));
    expect(await fallbackFile(path)()).toEqual({ password: 'Grüße' });
  });

  it.each(otherEncodings)('is rejected if it is in %s', async (_, encode) => {
    await putSettled(path, encode('{ "password": "Grüße" }'));
    await expect(fallbackFile(path)()).rejects.toThrow(`${path}: ${notUtf8}`);
  });

  it("throws an error that does not show the secret if the secret's JSON is passed as its path", async () => {
    const error = await failure(fallbackFile('{ "password": "CANARY" }')());
    expect(shown(error)).not.toContain('CANARY');
  });

  it('is read once it is complete if it is still being written', async () => {
    const contents = { partial: '{ "password": ', complete: '{ "password": "whole" }' };
    expect(await readWhileWritten(path, contents, fallbackFile(path))).toEqual({ password: 'whole' });
  });

  it('rejects an empty path', () => {
    expect(() => fallbackFile('')).toThrow('path: must name the file of the fallback');
  });
});
