import { expect, it } from 'vitest';
import { warnOfUploadLimit } from '../../../../src/lifecycle/snapshots/upload-limit.ts';
import { captureWarnings } from '../../../support/process-warnings.ts';
import { ScriptedCluster } from '../scripted-cluster.ts';

it.each<[string, number, readonly (string | number | undefined)[] | undefined, number]>([
  ['warns once at the default limit', 600, [undefined], 1],
  ['warns once if the configuration cannot be read', 600, undefined, 1],
  ['warns once if the snapshot has outgrown a raised limit', 3000, ['1m'], 1],
  ['is quiet if the limit was raised', 3000, ['10m'], 0],
  ['is quiet if one of two listeners has a raised limit', 600, [undefined, 600], 0],
  ['is quiet if the limit is in days', 600, ['1d'], 0],
  ['is quiet for a small snapshot', 200, undefined, 0],
])("the check of a snapshot's size against http_read_timeout %s", async (_, megabytes, limits, expected) => {
  const warnings = captureWarnings();
  const cluster = new ScriptedCluster('leader');
  const listeners = limits?.map(http_read_timeout => ({ type: 'tcp', config: { http_read_timeout } }));
  if (listeners) cluster.responses.set('sys/config/state/sanitized', { data: { listeners } });
  for (const _ of [1, 2]) await warnOfUploadLimit(cluster.client(), megabytes * 1e6, undefined);
  expect(warnings).toEqual(Array(expected).fill(expect.stringContaining('http_read_timeout')));
  expect(cluster.seen.length > 0).toBe(megabytes > 200);
});
