import { readFileSync } from 'node:fs';
import type { VaultClientOptions } from '@org/vault-lifecycle';
import { fromEnv } from '@org/vault-lifecycle/node';
import { type Command, type Context, textOf } from './command.ts';

/** The flags of `vault` and `bao`. There is none for the token, because other users can see a command line. */
export const connectionFlags: Command['flags'] = {
  address: 'string',
  namespace: 'string',
  'ca-cert': 'string',
  'client-cert': 'string',
  'client-key': 'string',
  'tls-server-name': 'string',
};

/** Returns the options of a client without a token. A flag that was not given leaves its variables in force. */
export function clientOptions(value: Context['value'], addresses: readonly string[]): VaultClientOptions {
  if (addresses.length > 0 && value('address') !== undefined)
    throw new Error('--address cannot be combined with --node or the nodes of a plan; leave it out');
  const file = (flag: string): string | undefined => {
    const path = value(flag);
    return path === undefined ? undefined : textOf(readFileSync(path));
  };
  const [address = value('address'), ...nodes] = addresses;
  return fromEnv(process.env, {
    address,
    nodes,
    token: '',
    namespace: value('namespace'),
    tls: {
      ca: file('ca-cert'),
      cert: file('client-cert'),
      key: file('client-key'),
      servername: value('tls-server-name'),
    },
  });
}
