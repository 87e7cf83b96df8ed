import { describe, expect, it } from 'vitest';
import { VaultClient } from '../../../../src/client.ts';
import { readCoreRecords } from '../../../../src/seal/key-generation/read-key-generation.ts';
import type { FakeFlavor } from '../../../../src/testing/index.ts';
import { createFakeVault } from '../../../support/fakes.ts';
import { request } from './request.ts';

const flavors: readonly FakeFlavor[] = ['openbao-2.7', 'openbao-2.6', 'vault-1.21'];

describe.each(flavors)('the keyring of %s', flavor => {
  it('gets a new term on rotation, and decrypts data of both terms after a snapshot restore', async () => {
    const vault = createFakeVault({ flavor, storage: 'raft' });
    const send = (method: string, path: string, body?: unknown) =>
      request(vault.fetch, vault.keys.root, method, path, body);
    await send('POST', 'secret/data/old', { data: { when: 'before' } });
    const before = await send('GET', 'sys/key-status');
    expect((await send('POST', 'sys/rotate')).status).toBe(204);
    const after = await send('GET', 'sys/key-status');
    expect(after.data['term']).toBe((before.data['term'] as number) + 1);
    expect(after.data['encryptions']).toBeLessThan(before.data['encryptions'] as number);
    await send('POST', 'secret/data/new', { data: { when: 'after' } });

    const headers = { 'X-Vault-Token': vault.keys.root };
    const file = await (await vault.fetch('/v1/sys/storage/raft/snapshot', { headers })).arrayBuffer();
    await send('DELETE', 'secret/metadata/old');
    await vault.fetch('/v1/sys/storage/raft/snapshot', { method: 'POST', headers, body: file });
    vault.clock.advance('10s');
    expect((await send('GET', 'secret/data/old')).data).toMatchObject({ data: { when: 'before' } });
    expect((await send('GET', 'secret/data/new')).data).toMatchObject({ data: { when: 'after' } });
    expect((await send('GET', 'sys/key-status')).data['term']).toBe(after.data['term']);
  });

  it('keeps its rotation settings after a restart', async () => {
    const vault = createFakeVault({ flavor });
    const send = (method: string, path: string, body?: unknown) =>
      request(vault.fetch, vault.keys.root, method, path, body);
    expect((await send('POST', 'sys/rotate/config', { interval: '1h' })).errors).toEqual([
      'interval must be greater or equal to 24h0m0s',
    ]);
    await send('POST', 'sys/rotate/config', { interval: '36h', enabled: false });
    vault.restart();
    await request(vault.fetch, '', 'POST', 'sys/unseal', { key: vault.keys.unseal[0] });
    expect((await send('GET', 'sys/rotate/config')).data).toEqual({
      enabled: false,
      interval: '36h0m0s',
      max_operations: 3865470566,
    });
  });
});

describe.each(['openbao-2.7', 'openbao-2.6'] as const)('sys/rotate/root on a fake %s', flavor => {
  it('stores a new root key without any share, and keeps the shares valid', async () => {
    const vault = createFakeVault({ flavor, storage: 'raft' });
    const client = new VaultClient({
      address: vault.url,
      transport: vault.transport,
      token: vault.keys.root,
    });
    const storedRootKey = async () =>
      (await readCoreRecords(client, undefined))?.get('core/hsm/barrier-unseal-keys');
    const before = await storedRootKey();
    expect(await storedRootKey()).toEqual(before);
    expect((await request(vault.fetch, vault.keys.root, 'POST', 'sys/rotate/root')).status).toBe(204);
    expect(await storedRootKey()).not.toEqual(before);
    vault.restart();
    const unsealed = await request(vault.fetch, '', 'POST', 'sys/unseal', { key: vault.keys.unseal[0] });
    expect(unsealed.body['sealed']).toBe(false);
    expect((await request(vault.fetch, vault.keys.root, 'GET', 'sys/mounts')).status).toBe(200);
  });
});
