import { expect, it } from 'vitest';
import * as lifecycle from '../../../../src/lifecycle/index.ts';
import { handles } from '../causes/handles.ts';
import { procedures as callsWithClient } from '../causes/procedures.ts';
import { describeMistakes } from './describe-mistakes.ts';
import { procedures } from './procedures.ts';

/** The exports that have no row, by the reason. */
const others = {
  'change nothing': `assertCapabilities auditCluster findGoodBackup findLeader findRootTokens listBackups listFolder readFolder
    readKeyAges readSubkeys rehearseShares surveyCluster tokenEntries verifyBackup watchCluster`,
  'get secrets for a service': `certificate certificateFiles httpsServer LeaseSet loadConfig openSession pgPool
    secretCache watchSecret`,
  'send single requests': 'patchMetadata sysKeys VaultClient',
  'are key stores': 'keyStores vaultKeyStore',
  'work on local data': `askShares checkClusterKeys chooseBackups explainAutopilot followAuditLog formatNdjson
    formatPrometheus openSnapshot parseClusterKeys parseManifest planRecovery renderRunbook renderSealConfig
    renderServerConfig shareCheck spool storedShares streamSink surveyPolicy writePeersJson`,
};

const exportsOf = (table: object): string[] => [
  ...new Set(Object.keys(table).map(name => name.replace(/,.*/, ''))),
];

it('the table of mistakes has a row for each export that is not listed as something else', () => {
  const all = exportsOf({ ...lifecycle, ...callsWithClient, ...handles }).filter(
    name => !name.endsWith('Error'),
  );
  const listed = [...exportsOf(procedures), ...Object.values(others).flatMap(names => names.split(/\s+/))];
  expect(listed.sort()).toEqual(all.sort());
});

describeMistakes('shamir');
