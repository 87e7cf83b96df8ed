import { beforeAll, describe, expect, it } from 'vitest';
import * as lifecycle from '../../../../src/lifecycle/index.ts';
import { handles } from '../causes/handles.ts';
import { procedures as callsWithClient } from '../causes/procedures.ts';
import { Network } from './network.ts';
import { type Procedure, procedures } from './procedures.ts';
import { type Inputs, type Scene, slips } from './slips.ts';

/** The exports that have no row, by the reason. */
const others = {
  'change nothing': `assertCapabilities auditCluster findGoodBackup findLeader findRootTokens listBackups listFolder readFolder
    readKeyAges readSubkeys rehearseShares surveyCluster tokenEntries verifyBackup watchCluster`,
  'get secrets for a service': `certificate certificateFiles httpsServer LeaseSet loadConfig openSession pgPool SecretCache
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

it('the table of slips has a row for each export that is not listed as something else', () => {
  const all = exportsOf({ ...lifecycle, ...callsWithClient, ...handles }).filter(
    name => !name.endsWith('Error'),
  );
  const listed = [...exportsOf(procedures), ...Object.values(others).flatMap(names => names.split(/\s+/))];
  expect(listed.sort()).toEqual(all.sort());
});

async function sceneFor(procedure: Procedure): Promise<Scene> {
  const network = new Network(procedure.needsMark === true);
  const scene = {
    network,
    own: await network.addSite('own', 8200),
    other: await network.addSite('other', 9200),
  };
  await procedure.prepare?.(scene);
  return scene;
}

describe.each(Object.entries(procedures))('%s', (_, procedure) => {
  const read = new Set<keyof Inputs>();
  let before: { readonly own: object; readonly other: object };
  let intended: object;

  beforeAll(async () => {
    const { network, own, other } = await sceneFor(procedure);
    before = { own: await network.stateOf(own), other: await network.stateOf(other) };
    const get = (inputs: Inputs, name: keyof Inputs): unknown => read.add(name) && inputs[name];
    await procedure.run(new Proxy<Inputs>(own, { get }), network);
    intended = await network.stateOf(own);
  });

  it('has an outcome for each slip that applies to its inputs', () => {
    const applicable = Object.entries(slips).flatMap(([name, slip]) => (slip.applies(read) ? name : []));
    expect(Object.keys(procedure.outcomes).sort()).toEqual(applicable.sort());
  });

  it.each(Object.entries(procedure.outcomes))('with the slip %s: %s', async (slip, outcome) => {
    const scene = await sceneFor(procedure);
    const { network, own, other } = scene;
    const given = { ...own, ...(await slips[slip]!.make(scene)) };
    const stored = () =>
      Promise.all([own, other].flatMap(({ keyStore }) => [keyStore.load(), keyStore.loadMark?.()]));
    const keys = await stored();

    const code = await procedure.run(given, network).then(
      () => undefined,
      error => error.code ?? Promise.reject(error),
    );

    expect(await network.stateOf(other)).toEqual(before.other);
    expect(await stored()).toEqual(keys);
    for (const { backups, clusterId } of [own, other])
      expect((await lifecycle.listBackups(backups)).backups.map(backup => backup.clusterId)).toContain(
        clusterId,
      );
    const state = await network.stateOf(own);
    if (outcome === 'harmless') return expect({ code, state }).toEqual({ code: undefined, state: intended });
    if (outcome === 'no effect')
      return expect({ code, state }).toEqual({ code: undefined, state: before.own });
    if (outcome !== 'stops safely')
      return expect({ code, state, restarts: network.restarts }).toEqual({
        code: outcome,
        state: before.own,
        restarts: 0,
      });
    expect(code).toBeDefined();
    expect([before.own, intended]).toContainEqual(state);
    expect(own.fake.leader()?.id).toBe('node1');
    await procedure.run(own, network);
    expect(await network.stateOf(own)).toEqual(intended);
  });
});
