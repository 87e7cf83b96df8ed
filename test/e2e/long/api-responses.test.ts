import { expect, it } from 'vitest';
import { exerciseServer } from '../../../scripts/api/exercise-server.ts';
import { describeOnServers } from '../../servers/vitest/index.ts';
import { mismatchesOf, responseSchemas } from '../../support/api-responses.ts';

describeOnServers('the exact types of api()', flavor => {
  // After a mismatch: npm run api-types -- VERSION, then read the diff.
  it('match every response of the workload', { timeout: 1_200_000 }, async () => {
    const { recorder, operations } = await exerciseServer(flavor.id);
    const { responses, received } = recorder;
    console.log(
      `${flavor.id}: ${received.length} responses of ${responses.size} of ${Object.keys(operations).length} operations`,
    );
    expect(await mismatchesOf(responseSchemas(), received)).toEqual([]);
    // The workload continues after a rejection, so a broken workload would otherwise pass.
    expect(responses.size).toBeGreaterThan(flavor.source === 'conda' ? 850 : 680);
  });
});
