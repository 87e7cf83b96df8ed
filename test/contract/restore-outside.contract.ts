import { expect, it, onTestFinished } from 'vitest';
import { restoreSnapshot } from '../../src/lifecycle/index.ts';
import { failure } from './errors.ts';
import { fact } from './facts.ts';
import { type ReadyOptions, type ReadySubject, startReady } from './shared.ts';

async function startOne(options: ReadyOptions): Promise<ReadySubject> {
  const subject = await startReady({ timing: 'restore', ...options });
  // The leader does not respond while it restores, so the fake's time has to pass during a request too.
  const ticker = setInterval(() => subject.fake?.clock.advance(100), 1);
  onTestFinished(async () => {
    clearInterval(ticker);
    await subject.stop();
  });
  return subject;
}

it("restoreSnapshot rejects an audit device that conflicts with a declared one, and names the snapshot's database engine", async () => {
  const [{ root, unsealKeys: shares }, copy] = await Promise.all([
    startOne({ allowApiAudit: true }),
    startOne({ audit: true }),
  ]);
  const restore = async () => {
    const snapshot = new Uint8Array(await new Response(await root.raft.snapshot()).arrayBuffer());
    const vault = copy.connect({ token: copy.rootToken, clock: copy.clock });
    return await restoreSnapshot(vault, snapshot, { shares, force: true });
  };
  const device = { type: 'file', options: { file_path: 'discard' } };
  await root.sys.mounts.enable('db', { type: 'database' });
  for (const path of fact('declaredAuditDevices')) {
    await root.sys.audit.enable(path.slice(0, -1), device);
    expect(await failure(restore())).toMatchObject({
      code: 'RESTORE_NOT_APPLIED',
      message: expect.stringContaining(`${path} was enabled through the API`),
    });
    await root.sys.audit.disable(path.slice(0, -1));
  }
  await root.sys.audit.enable('other', device);
  expect((await restore()).nextSteps.at(-1)).toMatch(/^reconcile db\/, /);
});
