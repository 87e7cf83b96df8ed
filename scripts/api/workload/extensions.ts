import type { Recorder } from '../recorder.ts';

/** Plugins and external keys, which are registered and never used. `demo` is an empty file in the plugin folder. */
export async function exerciseExtensions(recorder: Recorder): Promise<void> {
  const { read, write, patch, list, delete: remove } = recorder.at('sys');
  const plugin = { type: 'secret', name: 'demo', command: 'demo', sha256: '0'.repeat(64), version: 'v1.0.0' };
  for (const path of ['catalog/{name}', 'catalog/{type}/{name}', 'pins/{type}/{name}'])
    await write(`plugins/${path}`, plugin);
  await remove('plugins/pins/{type}/{name}', plugin);
  for (const call of [write, read, remove])
    await call('plugins/runtimes/catalog/{type}/{name}', { type: 'container', name: 'demo' });

  const configs = 'external-keys/configs';
  const [config, key] = ['demo', 'demo'];
  for (const call of [write, patch]) {
    await call(`${configs}/{config}`, { config, plugin: 'transit', verify: false, 'a-setting': 'x' });
    await call(`${configs}/{config}/keys/{key}`, { config, key, verify: false, 'a-setting': 'x' });
  }
  const grant = [`${configs}/{config}/keys/{key}/grants/{mount}`, { config, key, mount: 'pki' }] as const;
  await write(...grant);
  for (const path of ['', '/{config}/keys', '/{config}/keys/{key}/grants'])
    await list(configs + path, { config, key });
  for (const path of ['/{config}', '/{config}/keys/{key}']) await read(configs + path, { config, key });
  await remove(...grant);
}
