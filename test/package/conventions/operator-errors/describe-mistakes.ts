import { beforeAll, describe, expect, it } from 'vitest';
import * as lifecycle from '../../../../src/lifecycle/index.ts';
import { heavyUnless } from '../../../support/heavy-tag.ts';
import { type Inputs, mistakes, type Scene } from './mistakes.ts';
import { Network, type Seal } from './network.ts';
import { type Procedure, procedures } from './procedures.ts';

/** The outcomes in which a check of the package, and not the server, prevents the damage. */
const safetyChecks = ['CLUSTER_MISMATCH', 'QUORUM_AT_RISK', 'INVALID_INPUT', 'SNAPSHOT_INVALID'];

async function sceneFor(procedure: Procedure, seal: Seal): Promise<Scene> {
  const network = new Network(procedure.needsMark === true, seal);
  const scene = {
    network,
    own: await network.addSite('own', 8200),
    other: await network.addSite('other', 9200),
  };
  await procedure.prepare?.(scene);
  return scene;
}

/** Runs each procedure with each mistake that applies to it, on clusters with this seal. */
export function describeMistakes(seal: Seal): void {
  for (const [name, procedure] of Object.entries(procedures))
    describe(name, () => describeProcedure(procedure, seal));
}

function describeProcedure(procedure: Procedure, seal: Seal): void {
  const outcomes = { ...procedure.outcomes, ...(seal === 'shamir' ? {} : procedure.withAutoUnseal) };
  const read = new Set<keyof Inputs>();
  let before: { readonly own: object; readonly other: object };
  let intended: object;

  beforeAll(async () => {
    const { network, own, other } = await sceneFor(procedure, seal);
    before = { own: await network.stateOf(own), other: await network.stateOf(other) };
    const get = (inputs: Inputs, name: keyof Inputs): unknown => read.add(name) && inputs[name];
    await procedure.run(new Proxy<Inputs>(own, { get }), network);
    intended = await network.stateOf(own);
  });

  it('has an outcome for each mistake that applies to its inputs', { tags: 'heavy' }, () => {
    const applicable = Object.entries(mistakes).flatMap(([name, mistake]) =>
      mistake.applies(read) ? name : [],
    );
    expect(Object.keys(outcomes).sort()).toEqual(applicable.sort());
  });

  for (const [mistake, outcome] of Object.entries(outcomes))
    it(`with the mistake ${mistake}: ${outcome}`, heavyUnless(safetyChecks.includes(outcome)), async () => {
      const scene = await sceneFor(procedure, seal);
      const { network, own, other } = scene;
      const given = { ...own, ...(await mistakes[mistake]!.make(scene)) };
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
      if (outcome === 'harmless')
        return expect({ code, state }).toEqual({ code: undefined, state: intended });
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
}
