import { readFileSync } from 'node:fs';
import { format } from 'node:util';
import { transformSync } from 'esbuild';
import { expect, it } from 'vitest';
import { recoverSecrets } from '../../../../src/lifecycle/secret-recovery/recover-secrets.ts';
import { openSnapshot } from '../../../../src/lifecycle/snapshot-reader/open-snapshot.ts';
import { fakeWithSecrets } from './fake-with-secrets.ts';

const page = readFileSync(new URL('../../../../docs/recovery.md', import.meta.url), 'utf8');
const section = page.slice(page.indexOf('## Recover deleted secrets'));

it('the programs of "Recover deleted secrets" in docs/recovery.md print the output shown in their comments', async () => {
  const { vault, shares, file } = await fakeWithSecrets();
  await vault.kv('secret').deleteMetadata('app/db');
  await vault.kv('secret').write('app/mail', { word: 'newer' });
  const printed: string[] = [];
  const log = (...values: unknown[]) => printed.push(format(...values));
  const scope = { vault, shares, openSnapshot, recoverSecrets, fileSource: () => file, console: { log } };
  for (const [, block = ''] of section.matchAll(/^```ts\n(.*?)^```$/gms)) {
    const { code } = transformSync(`async function run() {${block.replace(/^import .*/gm, '')}}`, {
      target: 'node26',
    });
    await new Function(...Object.keys(scope), `${code}; return run()`)(...Object.values(scope));
  }
  expect(printed).toEqual(section.match(/(?<=^\/\/ ).*/gm));
});
