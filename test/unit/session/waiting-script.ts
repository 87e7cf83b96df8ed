/** A script that only opens a session: see session-process.test.ts. */
import { appRole, openSession, type SessionOptions, VaultClient } from '../../../src/index.ts';

const [port, mode] = process.argv.slice(2);
const method = {
  name: 'made',
  login: async () => ({ client_token: 's.test', lease_duration: 3600, renewable: true }),
};
if (mode === 'idle') {
  // Nothing is waiting, and an open session alone lets the process exit.
  await openSession(new VaultClient({ address: `http://127.0.0.1:${port}` }), method);
  console.log('opened');
} else if (mode === 'slow') {
  const vault = new VaultClient({ address: `http://127.0.0.1:${port}` });
  const open = (mount: string, options?: SessionOptions) =>
    openSession(vault, appRole({ roleId: 'a', secretId: 'b', mount }), {
      openWithinMs: 0,
      operationMs: 600_000,
      ...options,
    });
  // Nobody listens to this login, which never ends.
  (await open('hanging')).onEvent(() => {})();
  const listening = process.argv[4];
  const print = ({ type }: { type: string }): void => console.log(type);
  const session = await open('slow', listening === 'option' ? { onEvent: print } : {});
  if (listening === 'onEvent') session.onEvent(print);
  if (listening === 'events') print((await session.events[Symbol.asyncIterator]().next()).value);
} else {
  const failing = { name: 'failing', login: () => Promise.reject(new Error('not yet')) };
  await openSession(new VaultClient({ address: `http://127.0.0.1:${port}` }), failing, {
    openWithinMs: 1500,
  }).catch((error: { code?: string }) => console.log(error.code));
}
