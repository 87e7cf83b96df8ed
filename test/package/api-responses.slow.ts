import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { readServers } from '../../scripts/api/api-files.ts';
import { partsOf } from '../../scripts/api/operation.ts';
import { recordResponses } from '../../scripts/api/record-responses.ts';
import { Recorder } from '../../scripts/api/recorder.ts';
import { exerciseAcme } from '../../scripts/api/workload/acme.ts';
import { exerciseClouds } from '../../scripts/api/workload/clouds.ts';
import { exerciseSecondParties } from '../../scripts/api/workload/second-parties.ts';
import { createFakeVault } from '../../src/testing/index.ts';
import { mismatchesOf, responseSchemas } from '../support/api-responses.ts';
import { readTable } from '../unit/api/read-table.ts';

const schemas = responseSchemas();

test.for(['openbao-2.7', 'vault-2.0'] as const)(
  'the types of api() match every response of the fake %s',
  async flavor => {
    await using fake = createFakeVault({ flavor, storage: 'raft' });
    const { operations = {} } = readServers().find(({ id }) => id.startsWith(flavor)) ?? {};
    const recorder = new Recorder({ address: fake.url, fetch: fake.fetch }, fake.keys.root, operations);
    for (const engine of new Set(Object.keys(operations).map(name => partsOf(name).engine))) {
      const path = engine.replace('auth/', '');
      await recorder.at('sys').write(path === engine ? 'mounts/{path}' : 'auth/{path}', {
        path,
        type: path === 'kv1' ? 'kv' : path,
      });
    }
    // These parts need a server that calls other services.
    await recordResponses(recorder, [exerciseAcme, exerciseClouds, exerciseSecondParties]);
    console.log(
      `fake ${flavor}: ${recorder.received.length} responses of ${recorder.responses.size} operations`,
    );
    // Vault wraps this status on request, and the fake does not.
    const responses = recorder.received.filter(
      ({ name, wrapped }) => !wrapped || name !== 'sys read replication/status',
    );
    expect(await mismatchesOf(schemas, responses)).toEqual([]);
    expect(recorder.responses.size).toBeGreaterThan(430);
  },
);

test('a wrong type is a mismatch: the entity of a second write, declared as that of a read', async () => {
  const name = 'identity write entity';
  const secondWrite = [{ name, text: '', wrapped: false }];
  const planted = new Map([[name, schemas.get('identity read entity/id/{id}')!]]);
  expect(await mismatchesOf(schemas, secondWrite)).toEqual([]);
  expect(await mismatchesOf(planted, secondWrite)).toEqual([`${name}: $.data: declared object, got null`]);
});

test.for(['README.md', 'docs/api.md'])('%s says how many operations have a typed response', page => {
  const all = readTable().map(({ name }) => schemas.get(name));
  const typed = all.filter(
    schema => schema?.kind !== 'object' || schema.fields.get('data')?.schema.kind !== 'unknown',
  );
  const text = readFileSync(new URL(`../../${page}`, import.meta.url), 'utf8');
  expect(/[\d,]+ of [\d,]+ operations/.exec(text)?.[0]).toBe(
    `${typed.length.toLocaleString('en')} of ${all.length.toLocaleString('en')} operations`,
  );
});
