import { expect, it } from 'vitest';
import { z } from 'zod';
import type { Transport } from '../../../src/http/transport.ts';
import { VaultClient } from '../../../src/index.ts';
import { loadConfig } from '../../../src/secrets/index.ts';
import { createFakeVault } from '../../support/fakes.ts';
import { scriptedTransport } from './scripted-transport.ts';

it.each([/\/ui\/mounts\//, /\/metadata\//])(
  'loadConfig with watch: true loads its values when a gateway blocks the paths that match %s',
  async blocked => {
    const fake = createFakeVault();
    const options = { address: fake.url, token: fake.keys.root };
    await new VaultClient({ ...options, transport: fake.transport }).kv('secret').write('app', { port: 1 });
    const gateway = scriptedTransport({ status: 404, body: { message: 'no route' } });
    const transport: Transport = request => (blocked.test(request.path) ? gateway : fake.transport)(request);
    const wanted = { from: ['secret/app'], schema: z.object({ port: z.number() }), watch: true };
    await using config = await loadConfig(new VaultClient({ ...options, transport }), wanted);
    expect([config.current, config.health().state]).toEqual([{ port: 1 }, 'fresh']);
    expect(gateway.sent.length).toBeGreaterThan(0);
  },
);
