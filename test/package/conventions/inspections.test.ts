import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import * as lifecycle from '../../../src/lifecycle/index.ts';
import { inspections } from '../../contract/inspections.ts';
import { handles } from './causes/handles.ts';
import { procedures } from './causes/procedures.ts';

/** The exports that are no inspection and have no dry run, by the reason. */
const others = {
  'change a cluster or a store': `backupSchedule copyFolder generateRootToken initCluster joinNode keepUnsealed keyStores
    migrateSeal moveFolder patchMetadata rebuildCluster rekeyCluster remount restoreDrill restoreSnapshot revokeRootToken
    rotateKeyring rotateSecretId unsealCluster unsealNode vaultKeyStore withRootToken`,
  'get secrets for a service': `certificate certificateFiles httpsServer LeaseSet loadConfig openSession pgPool
    secretCache watchSecret`,
  'send single requests': 'sysKeys VaultClient',
  'work on local data': `askShares auditCluster checkClusterKeys chooseBackups explainAutopilot followAuditLog formatNdjson
    formatPrometheus openSnapshot parseClusterKeys parseManifest planRecovery renderRunbook renderSealConfig
    renderServerConfig shareCheck spool storedShares streamSink surveyPolicy writePeersJson`,
};

const exportsOf = (table: object): string[] => [
  ...new Set(Object.keys(table).map(name => name.replace(/,.*/, ''))),
];

it('the table of inspections and dry runs has a row for each export that is not listed as something else', () => {
  // The tables of lasting failures have every export that takes a client, which the compiler checks.
  const all = exportsOf({ ...lifecycle, ...procedures, ...handles }).filter(name => !name.endsWith('Error'));
  const listed = [...exportsOf(inspections), ...Object.values(others).flatMap(names => names.split(/\s+/))];
  expect(listed.sort()).toEqual(all.sort());
});

it('the reference says what each inspection and dry run writes', () => {
  const page = readFileSync(new URL('../../../docs/reference/limits.md', import.meta.url), 'utf8');
  const section = page.split(/^## /m).find(text => text.startsWith('Side effects of inspections'));
  const firstColumn = section?.match(/^\|[^|]+/gm)?.join() ?? '';
  expect(exportsOf(inspections).filter(name => !firstColumn.includes(`\`${name}\``))).toEqual([]);
});
