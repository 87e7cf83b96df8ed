import { mkdirSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { createDoomedFolder, removeDoomedFolder } from '../../servers/reaper.ts';
import { describeOnServers } from '../../servers/vitest/index.ts';
import { finding, worsened } from '../../unit/lifecycle/survey/findings.ts';
import { type SurveyedServers, startSurveyed } from '../../unit/lifecycle/survey/surveyed-servers.ts';
import { type Fillable, smallDisk } from './faulty-files.ts';

// The servers read their host from the folder in HOST_PROC. This one gets its own list of disks, because it would leave
// a tmpfs out, and its own meminfo, because Linux can only turn on swap for the whole machine.
describeOnServers('auditCluster findings for the host', flavor => {
  let proc: string;
  let disk: Fillable;
  let servers: SurveyedServers;
  const setSwap = (kB: number): void =>
    writeFileSync(
      join(proc, 'meminfo'),
      readFileSync('/proc/meminfo', 'utf8').replace(/^(SwapTotal|SwapFree):.*/gm, `$1: ${kB} kB`),
    );
  beforeAll(async () => {
    proc = createDoomedFolder();
    disk = await smallDisk(join(proc, 'disk'));
    for (const name of readdirSync('/proc'))
      if (!/^(\d+|meminfo|filesystems)$/.test(name)) symlinkSync(join('/proc', name), join(proc, name));
    mkdirSync(join(proc, '1'));
    writeFileSync(join(proc, '1', 'mountinfo'), `2 1 0:2 / ${disk.path} rw - tmpfs /dev/small rw\n`);
    writeFileSync(join(proc, 'filesystems'), '\ttmpfs\n');
    setSwap(0);
    servers = await startSurveyed(flavor, { env: { HOST_PROC: proc } });
  });
  afterAll(async () => {
    await servers?.cluster.stop();
    disk?.close();
    removeDoomedFolder(proc);
  });

  it('only HST-1 reports a disk that is filling up, with high severity once it is full', async () => {
    const before = await servers.audit();
    expect(finding(before, 'HST-1')).toMatchObject({ result: 'pass' });
    writeFileSync(join(disk.path, 'old.snap'), Buffer.alloc(57 << 20));
    const after = await servers.audit();
    expect(worsened(before, after)).toEqual(['HST-1']);
    expect(finding(after, 'HST-1')).toMatchObject({
      severity: 'medium',
      evidence: [expect.stringContaining('has 10% free (7 MB)')],
    });
    disk.fill();
    expect(finding(await servers.audit(), 'HST-1')).toMatchObject({ result: 'fail', severity: 'high' });
  });

  it('only HST-2 reports that the host has swap', async () => {
    const before = await servers.audit();
    expect(finding(before, 'HST-2')).toMatchObject({ result: 'pass' });
    setSwap(2_000_000);
    const after = await servers.audit();
    expect(worsened(before, after)).toEqual(['HST-2']);
    expect(finding(after, 'HST-2').evidence).toEqual([expect.stringContaining('2048 MB of swap')]);
  });
});
