import { afterAll, beforeAll, expect, it } from 'vitest';
import { type ReadySubject, startReady } from './shared.ts';
import type { SubjectNode } from './target.ts';

let subject: ReadySubject;
beforeAll(async () => {
  subject = await startReady({ nodes: 3 });
});
afterAll(async () => await subject.stop());

function writeAt({ address }: SubjectNode): Promise<unknown> {
  const vault = subject
    .connect({ retry: { attempts: 1 } })
    .withToken(subject.rootToken)
    .withNode(address);
  return vault.sys.policies.write('app', '# empty', { timeoutMs: 3000 });
}

const accepts = (node: SubjectNode): Promise<boolean> =>
  writeAt(node).then(
    () => true,
    () => false,
  );

// Servers hang, seal themselves or report that they know no leader, so only the failure is certain.
it('a leader that has removed itself accepts no writes, whereas the remaining members do', async () => {
  const [leader, members] = [await subject.active(), await subject.standbys()];
  await subject.root.withNode(leader.address).write('sys/storage/raft/remove-peer', { server_id: leader.id });
  for (const member of members)
    await subject.eventually(`${member.id} accepts a write`, () => accepts(member));
  expect(await accepts(leader)).toBe(false);
});
