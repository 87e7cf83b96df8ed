import { expect, it } from 'vitest';
import { InvalidInputError } from '../../../../src/core/errors.ts';
import { takeBackup } from '../../../../src/lifecycle/index.ts';
import { diskError } from '../../../../src/node/files/disk-file.ts';
import { failure } from '../../../support/failure.ts';
import { MemoryStore } from '../memory-store.ts';
import { ScriptedCluster } from '../scripted-cluster.ts';

const withCode = (code: string): Error => Object.assign(new Error(code), { code });

function backUpFailing(ending: string, error: Error): Promise<unknown> {
  const store = new MemoryStore();
  store.onCommit = name => {
    if (name.endsWith(ending)) throw error;
  };
  return takeBackup(new ScriptedCluster('leader').client(), store);
}

it.each([
  ['the snapshot', '.snap', diskError('raft.snap', withCode('ENOSPC'))],
  ['the manifest', '.json', diskError('raft.snap.json', withCode('ENOSPC'))],
  ['the snapshot within a quota', '.snap', diskError('raft.snap', withCode('EDQUOT'))],
  ['the snapshot in a custom store', '.snap', withCode('ENOSPC')],
])('takeBackup suggests pruneBackups if there is no space for %s', async (_, ending, error) => {
  expect(await failure(backUpFailing(ending, error))).toMatchObject({
    code: 'SNAPSHOT_NOT_TAKEN',
    message: expect.stringMatching(/(ENOSPC|EDQUOT).*run pruneBackups/),
    cause: { code: expect.stringMatching(/ENOSPC|EDQUOT/) },
  });
});

it('takeBackup suggests pruneBackups if creating the snapshot file fails with ENOSPC, and keeps the error class', async () => {
  const error = new InvalidInputError('path', 'cannot be written: ENOSPC', { cause: withCode('ENOSPC') });
  const thrown = await failure(backUpFailing('.snap', error));
  expect(thrown).toBeInstanceOf(InvalidInputError);
  expect(thrown).toMatchObject({
    where: 'path',
    message: expect.stringMatching(/^path: cannot be written: ENOSPC.*run pruneBackups/),
  });
});

it('takeBackup rethrows other disk errors unchanged', async () => {
  const error = diskError('raft.snap', withCode('EIO'));
  await expect(backUpFailing('.snap', error)).rejects.toBe(error);
});
