import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished, type TestContext } from 'vitest';
import {
  formatNdjson,
  formatPrometheus,
  type OpenProblem,
  type WatchStatus,
} from '../../../../src/lifecycle/watch/index.ts';
import type { AutopilotState } from '../../../../src/raft/routes.ts';
import { needsProgram } from '../../../support/needs-program.ts';

const awkward = 'a"} 1\nup{b="\\n\r\u001b\u009b\u2028é🔑';
const at = '2026-03-01T00:00:00.500Z';
const problem: OpenProblem = {
  format: 1,
  at,
  clusterId: null,
  severity: 'warning',
  phase: 'begin',
  type: 'voter-lost',
  id: awkward,
  key: `voter-lost ${awkward}`,
  message: awkward,
};
const blind: WatchStatus = {
  at,
  clusterId: null,
  nodes: [
    {
      address: 'https://a',
      state: 'unreachable',
      version: undefined,
      clusterId: undefined,
      clockSkewSeconds: undefined,
    },
  ],
  autopilot: undefined,
  snapshotAgeMs: undefined,
  problems: [],
  leaderChanges: 0,
};
const full: WatchStatus = {
  at,
  clusterId: awkward,
  nodes: [
    { address: 'https://a', state: 'active', version: awkward, clusterId: awkward, clockSkewSeconds: -2 },
  ],
  autopilot: {
    failure_tolerance: 0,
    servers: { a: { healthy: true, last_index: 90n }, [awkward]: { healthy: false, last_index: 50 } },
  } as unknown as AutopilotState,
  snapshotAgeMs: 1500,
  problems: [problem],
  leaderChanges: 2,
};

/** Runs a tool and returns its output. If the tool is missing, the test is reported as skipped. */
function run(context: TestContext, [tool = '', ...words]: readonly string[], input = ''): string {
  needsProgram(context, tool);
  const { status, stdout, stderr } = spawnSync(tool, words, { input, encoding: 'utf8' });
  expect({ status, stderr }).toEqual({ status: 0, stderr: '' });
  return stdout;
}

describe('formatPrometheus', () => {
  it('writes output that promtool accepts without warnings, whatever the server names contain', context => {
    for (const status of [full, blind])
      expect(
        run(
          context,
          ['promtool', 'check', 'metrics'],
          formatPrometheus(status, { labels: { cluster: awkward } }),
        ),
      ).toBe('');
  });

  it('writes the poll time, the problems, the snapshot age and the raft lag of a status as metrics', () => {
    const text = formatPrometheus(full);
    expect(text).toContain('\nvault_watch_last_look_timestamp_seconds 1772323200.5\n');
    expect(text).toContain('\nvault_watch_problems{type="voter-lost",severity="warning"} 1\n');
    expect(text).toContain('\nvault_watch_problems{type="no-leader",severity="critical"} 0\n');
    expect(text).toContain('\nvault_watch_snapshot_age_seconds 1.5\n');
    expect(text).toContain('_lag_entries{id="a\\"} 1\\nup{b=\\"\\\\n\ufffd\ufffd\ufffd\u2028é🔑"} 40\n');
  });

  it('omits metrics whose values are unknown', () => {
    expect(formatPrometheus(blind)).not.toMatch(/failure_tolerance|skew_seconds|snapshot_age|_info/);
  });

  it.each(['node', 'my-label', '__name__'])('rejects the reserved or invalid name "%s" in "labels"', name => {
    expect(() => formatPrometheus(full, { labels: { [name]: 'x' } })).toThrow(`labels["${name}"]: the name`);
  });

  it("writes exactly the metrics in the manual, and promtool accepts the manual's alert rules", context => {
    const manual = readFileSync(new URL('../../../../docs/monitoring.md', import.meta.url), 'utf8');
    const reference = readFileSync(new URL('../../../../docs/reference/events.md', import.meta.url), 'utf8');
    const metrics = reference.split('\n## ').find(section => section.startsWith('Cluster metrics'));
    const names = (text: string): Set<string> => new Set(text.match(/vault_watch_\w+/g));
    expect(names(`${manual} ${metrics}`)).toEqual(names(formatPrometheus(full)));
    const folder = mkdtempSync(join(tmpdir(), 'alerts-'));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    const file = join(folder, 'alerts.yml');
    writeFileSync(file, /```yaml\n([^`]+)/.exec(manual)?.[1] ?? '');
    expect(run(context, ['promtool', 'check', 'rules', file])).toContain('2 rules found');
  });
});

describe('formatNdjson', () => {
  it('writes one printable line, which jq reads back', context => {
    const line = formatNdjson(problem);
    expect(line).toMatch(/^[ -~]+\n$/);
    expect(JSON.parse(run(context, ['jq', '--slurp', '.'], line + line))).toEqual([problem, problem]);
  });
});
