import { expect, it } from 'vitest';
import { z } from 'zod';
import type { VaultClient } from '../../src/client.ts';
import { validateLayers } from '../../src/secrets/config/validate-layers.ts';
import { LeaseSet, moveFolder, watchSecret } from '../../src/secrets/index.ts';
import { failure } from '../failure.ts';
import { kvOnFake } from './kv-on-fake.ts';

it.each<[string, (vault: VaultClient) => Promise<unknown>]>([
  ['path: must not be empty', vault => watchSecret(vault, 'kv', '', () => {})],
  ['onChange: must be a function', vault => watchSecret(vault, 'kv', 'app', undefined as never)],
  ['issue: must be a path or a function', vault => new LeaseSet(vault).issue({} as never)],
  ['data: must be an object', vault => vault.kv1('kv').write('app', 'text' as never)],
])('says "%s"', async (message, call) => {
  const { vault } = await kvOnFake('1');
  await expect(call(vault)).rejects.toThrow(message);
});

it('notices a mistyped folder without the right to read a secret of its name', async () => {
  const { vault, answers } = await kvOnFake('2');
  answers.set('GET kv/data/typo', [403, { errors: ['permission denied'] }]);
  const move = { from: { mount: 'kv', path: 'typo' }, to: { mount: 'kv', path: 'new' } };
  await expect(moveFolder(vault, move)).rejects.toThrow('holds no secret, and neither does the target');
});

it('names an unknown field of a configuration, and never a value', async () => {
  const layers = [{ secret: 'kv/app', value: { pasword: 'canary' } }];
  const unknown = await failure(validateLayers(z.object({}).strict(), layers));
  expect(unknown.message).toContain('pasword');
  const valueInPath = z.object({}).refine(() => false, { path: ['canary'] });
  const refined = await failure(validateLayers(valueInPath, layers));
  expect(unknown.message + refined.message).not.toContain('canary');
});
