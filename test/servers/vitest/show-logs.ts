import { afterEach, onTestFailed } from 'vitest';
import type { ServerCluster } from '../start-cluster.ts';

/** Call it inside a test. If the test fails, the redacted tail of every node's log follows its error. */
export function showLogsIfThisTestFails(cluster: ServerCluster, lines = 60): void {
  onTestFailed(() => console.error(cluster.logTails(lines)));
}

/** Called inside a `describe` whose tests share a cluster: each test that fails shows the logs. */
export function showLogsOfFailedTests(cluster: () => ServerCluster | undefined, lines = 60): void {
  afterEach(({ task }) => {
    if (task.result?.state === 'fail')
      console.error(cluster()?.logTails(lines) ?? 'the servers never started');
  });
}
