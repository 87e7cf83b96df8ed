import { expect, it } from 'vitest';
import { tourServer } from '../../../scripts/api/tour-server.ts';
import { describeOnServers } from '../../servers/vitest/index.ts';
import { mismatchesOf, responseSchemas } from '../../support/api-responses.ts';

describeOnServers('the exact types of api()', flavor => {
  // After a mismatch: npm run api-types -- VERSION, then read the diff.
  it('match every response of the tour', { timeout: 1_200_000 }, async () => {
    const { recorder, operations } = await tourServer(flavor.id);
    const { responses, received } = recorder;
    console.log(
      `${flavor.id}: ${received.length} responses of ${responses.size} of ${Object.keys(operations).length} operations`,
    );
    expect(await mismatchesOf(responseSchemas(), received)).toEqual([]);
    // The tour continues after a rejection, so a broken tour would otherwise pass.
    expect(responses.size).toBeGreaterThan(flavor.source === 'conda' ? 850 : 680);
  });
});
