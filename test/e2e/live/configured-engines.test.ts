import { createHash } from 'node:crypto';
import { mkdtemp, realpath, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { VaultClient } from '../../../src/client.ts';
import { plugins, transit } from '../../../src/engines/index.ts';
import { initAndUnseal, type ServerCluster, startCluster } from '../../servers/index.ts';
import { describeOnServers } from '../../servers/vitest/index.ts';

describeOnServers('a server with a plugin directory and a low request limit', flavor => {
  let folder: string;
  let cluster: ServerCluster;
  let vault: VaultClient;

  beforeAll(async () => {
    folder = await realpath(await mkdtemp(join(tmpdir(), 'plugins-')));
    cluster = await startCluster({
      flavor: flavor.id,
      storage: 'inmem',
      extra: `plugin_directory = "${folder}"`,
      extraListener: 'max_request_size = 4096',
    });
    vault = new VaultClient({
      address: cluster.first.address,
      token: (await initAndUnseal(cluster)).rootToken,
    });
  });
  afterAll(async () => {
    await cluster?.stop();
    await rm(folder, { recursive: true });
  });

  it('lets plugins() register two versions of a plugin, and deregister only one of them', async () => {
    // Registering does not need a plugin that works.
    const program = '#!/bin/sh\nexit 1\n';
    await writeFile(join(folder, 'own'), program, { mode: 0o700 });
    const entry = {
      name: 'own',
      command: 'own',
      args: ['-a'],
      sha256: createHash('sha256').update(program).digest('hex'),
    };
    const plugin = (version: string) => ({ ...entry, type: 'secret', version }) as const;
    const catalog = plugins(vault);
    for (const version of ['v1.0.0', 'v2.0.0']) await catalog.register(plugin(version));
    expect(await catalog.read(plugin('v1.0.0'))).toMatchObject({ ...entry, builtin: false });
    await catalog.deregister(plugin('v1.0.0'));
    expect((await catalog.list()).filter(({ builtin }) => !builtin)).toMatchObject([{ version: 'v2.0.0' }]);
  });

  it('makes encryptMany split batches that exceed the limit, so that only an oversized item fails', async () => {
    await vault.sys.mounts.enable('transit', { type: 'transit' });
    const items = Array.from({ length: 40 }, (_, at) => `${at}`.padEnd(at === 7 ? 5000 : 200));
    const errors: string[] = [];
    const sealed = await Array.fromAsync(
      transit(vault).encryptMany('k', items, { onError: ({ message }) => errors.push(message) }),
    );
    expect(errors).toEqual([expect.stringContaining('items[7]: is too large')]);
    const opened = await Array.fromAsync(
      transit(vault).decryptMany(
        'k',
        sealed.map(({ value }) => value),
      ),
    );
    expect(opened.map(({ value }) => Buffer.from(value).toString())).toEqual(
      items.filter((_, at) => at !== 7),
    );
  });
});
