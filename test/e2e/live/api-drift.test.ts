import { expect, it } from 'vitest';
import { documentedServers } from '../../../scripts/api/api-files.ts';
import { partsOf } from '../../../scripts/api/operation.ts';
import { startApi } from '../../../scripts/api/record-server.ts';
import { targets } from '../../contract/target-ids.ts';
import { describeOnServers } from '../../servers/vitest/index.ts';
import { readTable } from '../../unit/api/read-table.ts';

describeOnServers('the generated table of typed API operations', flavor => {
  /** The table is generated from four servers. Any other version is compared with the nearest of them. */
  const recorded = documentedServers.includes(flavor.id)
    ? flavor.id
    : documentedServers.find(id => targets[id].line === targets[flavor.id].line);

  /** Vault names a community and an enterprise edition; one document has the operations of both. */
  const isOn = (on: readonly string[]): boolean =>
    on.length === 0 || on.some(id => id.split('+')[0] === recorded);

  it("matches the server's OpenAPI operations, except for the recorded differences", async () => {
    await using server = await startApi(flavor.id);
    const offered = Object.keys(server.operations);
    const engines = new Set(offered.map(name => partsOf(name).engine));
    // The Vault that is built for tests lacks engines that another build has.
    const listed = readTable().filter(({ name, on }) => isOn(on) && engines.has(partsOf(name).engine));
    const names = new Set(listed.map(({ name }) => name));
    const all = new Set(offered);
    const known = new Set(listed.map(({ name }) => partsOf(name).engine));
    const differences = [
      ...server.notMounted.map(reason => `not mounted: ${reason}`),
      ...[...engines]
        .filter(engine => !known.has(engine))
        .map(engine => `engine not in the table: ${engine}`),
      ...offered
        .filter(name => known.has(partsOf(name).engine) && !names.has(name))
        .map(name => `not in the table: ${name}`),
      ...[...names].filter(name => !all.has(name)).map(name => `not offered: ${name}`),
    ].sort();
    // After a new version: npm run api-types -- VERSION, then read the diff.
    if (flavor.id === recorded) return expect(differences).toEqual([]);
    const text = [`${differences.length} differences from ${recorded}`, ...differences, ''].join('\n');
    await expect(text).toMatchFileSnapshot(`api-drift/${flavor.id}.txt`);
  });
});
