import { expect, it } from 'vitest';
import { backupSchedule, formatPrometheus } from '../../../src/lifecycle/index.ts';
import { certificateFiles, followAuditLog } from '../../../src/node/index.ts';
import { failure } from '../../support/failure.ts';
import { hookedFake } from '../engines/hooked-fake.ts';

const share = '5a'.repeat(33) as never;

it.each<[string, () => unknown]>([
  ['store', () => backupSchedule(hookedFake().vault, { store: share, everyMs: 1000 }).close()],
  ['positionFile', () => followAuditLog('audit.log', { positionFile: share })],
  ['folder', () => certificateFiles({ renew() {} } as never, { folder: share })],
  ['status', () => formatPrometheus(share)],
])('a key share in place of "%s" is rejected, and not printed', async (where, call) => {
  const error = await failure((async () => await call())());
  expect(error).toMatchObject({ where, message: expect.not.stringContaining(share) });
});
