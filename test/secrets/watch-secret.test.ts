import { expect, it } from 'vitest';
import { watchSecret } from '../../src/secrets/index.ts';
import { tokenMethod } from '../../src/session/methods/token-method.ts';
import { openSession } from '../../src/session/open-session.ts';
import { hookedFake } from '../engines/hooked-fake.ts';
import { VirtualClock } from '../virtual-clock.ts';

it('a watch outlasts an outage and a listener that throws, and ends with its session', async () => {
  const clock = new VirtualClock();
  const { fake, root, vault } = hookedFake(undefined, { clock, retry: { attempts: 1 } });
  const session = await openSession(vault, tokenMethod(fake.keys.root));
  const errors: unknown[] = [];
  await watchSecret(session, 'secret', 'a', secret => Promise.reject(secret?.data), {
    onError: error => errors.push(error),
  });
  for (const n of [1, 2]) await root.kv('secret').write('a', { n });
  fake.faults
    .on({ path: 'secret/*' })
    .respond(503, { errors: ['Vault is sealed'] })
    .times(2);
  await clock.advance(100_000);
  expect(errors).toMatchObject([{ code: 'SEALED' }, { code: 'SEALED' }, { n: 1 }, { n: 2 }]);
  await session.close();
  await clock.settle();
  expect(clock.timers).toBe(0);
});

it('a watch reports a version that expires by itself, and nothing after it is closed', async () => {
  const { fake, root } = hookedFake();
  const kv = root.kv('secret');
  await kv.writeMetadata('a', { delete_version_after: '1h' });
  await kv.write('a', { n: 1 });
  const seen: unknown[] = [];
  const watch = await watchSecret(root, 'secret', 'a', secret => {
    if (seen.push(secret?.data) === 2) watch.close();
  });
  await watch.check();
  fake.clock.advance(3_700_000);
  await watch.check();
  for (const n of [2, 3]) await kv.write('a', { n });
  await watch.check();
  expect(seen).toEqual([undefined, { n: 2 }]);
});
