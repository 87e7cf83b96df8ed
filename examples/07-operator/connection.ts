import { readFileSync } from 'node:fs';
import type { VaultClientOptions } from '@org/vault-lifecycle';
import { type CliToken, cliToken, fromEnv } from '@org/vault-lifecycle/node';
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

/**
 * Returns the options of a client without a token. A flag that is absent or empty leaves its variables in force,
 * except that an empty `--namespace` is the root namespace.
 */
export function clientOptions(value: Context['value'], addresses: readonly string[]): VaultClientOptions {
  if (addresses.length > 0 && value('address'))
    throw new Error('--address cannot be combined with --node or the nodes of a plan; leave it out');
  const file = (flag: string): string | undefined => {
    const path = value(flag);
    return path ? textOf(readFileSync(path), path) : undefined;
  };
  // The shell's address stays, because it may have the password of a gateway that is among the nodes.
  const isSet = process.env['BAO_ADDR'] ?? process.env['VAULT_ADDR'];
  return fromEnv(process.env, {
    address: value('address') || (isSet ? undefined : addresses[0]),
    nodes: addresses,
    token: '',
    namespace: value('namespace'),
    tls: {
      ca: file('ca-cert'),
      cert: file('client-cert'),
      key: file('client-key'),
      servername: value('tls-server-name') || undefined,
    },
  });
}

/** A token helper may keep a token for each address, so it must be told which one is in use. */
export function userToken(value: Context['value'], addresses: readonly string[]): CliToken {
  const { BAO_ADDR, VAULT_ADDR } = process.env;
  return cliToken({ ...process.env, BAO_ADDR: value('address') || (BAO_ADDR ?? VAULT_ADDR ?? addresses[0]) });
}
