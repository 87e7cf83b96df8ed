import { createPrivateKey, X509Certificate } from 'node:crypto';
import { mkdirSync, readdirSync, readFileSync, renameSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { expect, it, vi } from 'vitest';
import { Secret } from '../../../../src/index.ts';
import { certificateFiles } from '../../../../src/node/certificates/index.ts';
import { writeVersion } from '../../../../src/node/certificates/write-version.ts';
import { needsPosix } from '../../../support/needs-program.ts';
import { onFake } from './on-fake.ts';
import { workshop } from './tools.ts';

it('certificateFiles replaces certificate and key atomically, writes keys with mode 0600 and removes old keys', async context => {
  needsPosix(context, 'replacement of symbolic links');
  const tls = await (await onFake()).open();
  const { folder, read } = workshop();
  writeFileSync(join(folder, 'notes'), 'mine');
  const files = await certificateFiles(tls, { folder });
  for (let round = 0; round < 5; round++) {
    const { cert, key } = await tls.renew();
    while (read('current/cert.pem') !== cert) {
      const bundle = readFileSync(files.bundlePath);
      expect(new X509Certificate(bundle).checkPrivateKey(createPrivateKey(bundle))).toBe(true);
      await setImmediate();
    }
    expect(read('current/key.pem') === key.reveal()).toBe(true);
  }
  await files.close();
  for (const path of [files.keyPath, files.bundlePath]) expect(statSync(path).mode & 0o777).toBe(0o600);
  expect(readFileSync(files.caPath, 'utf8')).toBe(tls.current.ca);
  expect(readdirSync(folder).sort().slice(2)).toEqual(['current', 'notes']);
});

it('certificateFiles calls onError and retries when a file write or the "reload" callback fails', async context => {
  needsPosix(context, 'replacement of symbolic links');
  const tls = await (await onFake()).open();
  const folder = join(workshop().folder, 'tls');
  const [reload, onError] = [vi.fn(), vi.fn()];
  const files = await certificateFiles(tls, { folder, reload, onError, retryMs: 5 });
  renameSync(folder, `${folder}-away`);
  writeFileSync(folder, '');
  onError.mockImplementationOnce(() => rmSync(folder));
  reload.mockRejectedValueOnce(new Error('not running'));
  const { cert } = await tls.renew();
  await vi.waitFor(() => expect(reload).toHaveBeenCalledTimes(3), 30_000);
  await files.close();
  expect(onError.mock.calls.flat()).toMatchObject([{ where: 'folder' }, { message: 'not running' }]);
  expect(readFileSync(files.certPath, 'utf8')).toBe(cert);
});

it('certificateFiles rejects a key that does not match the certificate, and does not overwrite a folder named "current" that it did not create', async () => {
  const tls = await (await onFake()).open();
  const { folder } = workshop();
  const first = tls.current;
  for (const key of [(await tls.renew()).key, new Secret('')]) {
    await expect(writeVersion(folder, { ...first, key })).rejects.toThrow('does not match');
  }
  mkdirSync(join(folder, 'current'));
  await expect(certificateFiles(tls, { folder })).rejects.toThrow('belongs to something else');
  expect(readdirSync(folder)).toEqual(['current']);
});

it('certificateFiles reports a failed reload and an expired certificate in health(), and stops writing on abort', async context => {
  needsPosix(context, 'replacement of symbolic links');
  const tls = await (await onFake()).open();
  const stop = new AbortController();
  const types: string[] = [];
  const files = await certificateFiles(tls, {
    folder: workshop().folder,
    reload: vi.fn().mockResolvedValueOnce(undefined).mockRejectedValue(new Error('not running')),
    retryMs: 600_000,
    signal: stop.signal,
    onEvent: ({ type }) => types.push(type),
    onError() {},
  });
  await tls.renew();
  await vi.waitFor(() => expect(files.health().state).toBe('degraded'), 30_000);
  vi.spyOn(Date, 'now').mockReturnValueOnce(Number(tls.current.expiresAt));
  expect(files.health().state).toBe('expired');
  stop.abort();
  await vi.waitFor(() => expect(types).toEqual(['written', 'write-failed', 'closed']), 30_000);
});
