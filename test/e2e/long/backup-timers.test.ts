import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { startKubernetes } from '../../servers/start-kubernetes.ts';
import { needsProgram } from '../../support/needs-program.ts';

const recipes = join(import.meta.dirname, '../../../examples/recipes');

it('systemd accepts the units of the backup recipe', context => {
  needsProgram(context, 'systemd-analyze');
  const units = ['vault-backup.service', 'vault-backup.timer'].map(name => join(recipes, name));
  expect(spawnSync('systemd-analyze', ['verify', ...units], { encoding: 'utf8' })).toMatchObject({
    status: 0,
    stderr: '',
  });
});

it('Kubernetes accepts the CronJob of the backup recipe', { timeout: 300_000 }, async () => {
  const { admin, stop } = await startKubernetes();
  onTestFinished(stop);
  const path = '/apis/batch/v1/namespaces/default/cronjobs?fieldValidation=Strict';
  const created = await admin('POST', path, readFileSync(join(recipes, 'backup-cronjob.yaml'), 'utf8'));
  expect(JSON.parse(created)).toMatchObject({ kind: 'CronJob', spec: { concurrencyPolicy: 'Forbid' } });
});
