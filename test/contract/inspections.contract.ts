import { afterAll, beforeAll, describe, it } from 'vitest';
import { besideOthers, duringRekey, startBusyCluster } from './busy-cluster.ts';
import { inspections } from './inspections.ts';
import type { ReadySubject } from './shared.ts';

let subject: ReadySubject;
beforeAll(async () => {
  subject = await startBusyCluster();
});
afterAll(async () => await subject.stop());

describe.each(Object.entries(inspections))('on a busy cluster, %s', (_, inspect) => {
  const run = (isRekeying: boolean): Promise<void> =>
    besideOthers(subject, session => inspect(session, { subject, isRekeying }));

  it('revokes no token, wrapped secret or lease', () => run(false));
  it('lets others finish their rekey', () => duringRekey(subject, () => run(true)));
});
