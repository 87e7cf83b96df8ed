import { expect, it } from 'vitest';
import { compareHistory, previousVersion } from '../../model/cluster/compare-history.ts';
import { ciHistory } from '../../model/cluster/history.ts';
import { describeOnServer, describeOnServers } from '../../servers/vitest/index.ts';

describeOnServers('a random sequence of cluster procedures', ({ id }) => {
  describeOnServer(previousVersion[id] ?? id, 'with a cluster that starts', first => {
    it('never loses secrets, valid shares or admin access, and has the same outcomes on the fake', {
      timeout: 900_000,
    }, async () => {
      expect(await compareHistory(first, ciHistory)).toHaveLength(ciHistory.length);
    });
  });
});
