import { spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { createDoomedFolder, removeDoomedFolder } from '../../servers/reaper.ts';
import { startKubernetes } from '../../servers/start-kubernetes.ts';
import { needsProgram } from '../../support/needs-program.ts';

const manual = readFileSync(new URL('../../../docs/buckets.md', import.meta.url), 'utf8');

it('systemd accepts the units of the manual', context => {
  needsProgram(context, 'systemd-analyze');
  const folder = createDoomedFolder();
  onTestFinished(() => removeDoomedFolder(folder));
  const units = [...manual.matchAll(/^```ini\n# \S*\/(\S+)\n(.*?)^```/gms)].map(
    ([, name = '', text = '']) => {
      writeFileSync(join(folder, name), text);
      return join(folder, name);
    },
  );
  expect(units).toHaveLength(2);
  expect(spawnSync('systemd-analyze', ['verify', ...units], { encoding: 'utf8' })).toMatchObject({
    status: 0,
    stderr: '',
  });
});

it('Kubernetes accepts the CronJob of the manual', { timeout: 300_000 }, async () => {
  const { admin, stop } = await startKubernetes();
  onTestFinished(stop);
  const path = '/apis/batch/v1/namespaces/default/cronjobs?fieldValidation=Strict';
  const created = await admin('POST', path, /^```yaml\n(.*?)^```/ms.exec(manual)?.[1]);
  expect(JSON.parse(created)).toMatchObject({ kind: 'CronJob', spec: { concurrencyPolicy: 'Forbid' } });
});
