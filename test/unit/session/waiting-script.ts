/** A script that only opens a session whose server is unreachable: see session-process.test.ts. */
import { openSession, VaultClient } from '../../../src/index.ts';

const [port, mode] = process.argv.slice(2);
const method = {
  name: 'made',
  login: async () => ({ client_token: 's.test', lease_duration: 3600, renewable: true }),
};
if (mode === 'idle') {
  // Nothing is waiting, and an open session alone lets the process exit.
  await openSession(new VaultClient({ address: `http://127.0.0.1:${port}` }), method);
  console.log('opened');
} else {
  const failing = { name: 'failing', login: () => Promise.reject(new Error('not yet')) };
  await openSession(new VaultClient({ address: `http://127.0.0.1:${port}` }), failing, {
    openWithinMs: 1500,
  }).catch((error: { code?: string }) => console.log(error.code));
}
