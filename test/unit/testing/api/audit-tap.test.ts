import { expect, it, onTestFinished, vi } from 'vitest';
import { createFakeCluster, createFakeVault } from '../../../support/fakes.ts';
import { send } from '../send.ts';

const device = { type: 'file', path: 'file', options: { file_path: 'discard' } };

function watchWarnings() {
  const warnings: string[] = [];
  const spy = vi.spyOn(process, 'emitWarning').mockImplementation(text => void warnings.push(String(text)));
  onTestFinished(() => spy.mockRestore());
  return warnings;
}

it.each([
  ['openbao-2.7', 'create the fake with audit: [{'],
  ['vault-2.0', 'to sys/audit/file'],
] as const)(
  'audit.entries on %s warns once that no device is enabled, and explains how to enable one',
  (flavor, advice) => {
    const warnings = watchWarnings();
    const fake = createFakeVault({ flavor });
    expect([fake.audit.entries(), fake.audit.lines()]).toEqual([[], []]);
    expect(warnings).toEqual([expect.stringContaining(advice)]);
  },
);

it('audit.entries warns if its device filter matches no audit device, but not if the log is merely empty', () => {
  const warnings = watchWarnings();
  const fake = createFakeVault({ audit: [device] });
  fake.audit.clear();
  expect([fake.audit.entries(), fake.audit.entries({ device: 'file' }), warnings]).toEqual([[], [], []]);
  fake.audit.entries({ device: 'flie' });
  expect(warnings).toEqual([expect.stringContaining('no audit device is enabled at "flie"')]);
});

it('audit.entries keeps the lines of a disabled device, without a warning', async () => {
  const warnings = watchWarnings();
  const fake = createFakeVault({ flavor: 'vault-2.0', rootToken: 'root' });
  await send(fake, 'POST sys/audit/file', { type: 'file', options: device.options });
  await send(fake, 'DELETE sys/audit/file');
  expect(fake.audit.entries()).not.toEqual([]);
  expect(warnings).toEqual([]);
});

it('a fake warns of ignored devices in its audit option: any device on Vault, or a duplicate path', () => {
  const warnings = watchWarnings();
  createFakeVault({ flavor: 'vault-2.0', audit: [] });
  createFakeVault({ audit: [device, { ...device, path: 'other' }] });
  expect(warnings).toEqual([]);
  createFakeCluster({ flavor: 'vault-1.21', audit: [device] });
  createFakeVault({ audit: [device, { ...device, path: 'file/' }] });
  expect(warnings).toEqual([
    expect.stringContaining('only OpenBao declares audit devices'),
    expect.stringContaining('only the last device of each path'),
  ]);
});

it('createFakeVault rejects a device without a type or a path in its audit option', () => {
  for (const incomplete of [{ type: 'file' }, { path: 'file' }])
    expect(() => createFakeVault({ audit: [incomplete as never] })).toThrow('"type" and "path"');
});
