import { onTestFinished } from 'vitest';
import { certificate } from '../../../src/engines/index.ts';
import { openSession, tokenMethod, type VaultClient } from '../../../src/index.ts';
import { cliToken } from '../../../src/node/index.ts';
import { LeaseSet, secretCache } from '../../../src/secrets/index.ts';
import { mountPki } from '../../unit/node/certificates/tools.ts';
import { exported } from '../public-api.ts';
import { checker, fieldsOf, signatureOf } from './signatures.ts';
import type { Callee } from './try-call.ts';

function closed<Handle extends { close(): unknown }>(handle: Handle): Handle {
  onTestFinished(async () => void (await handle.close()));
  return handle;
}

const leased = {
  name: 'lease',
  issue: async () => ({ lease_id: 'lease/1', lease_duration: 3600, renewable: false, data: {} }),
};

/** The objects with methods that no client leads to, by the name of their type. */
const handles: Readonly<Record<string, readonly [name: string, open: (vault: VaultClient) => unknown]>> = {
  Session: ['session', async vault => closed(await openSession(vault, tokenMethod('root')))],
  SecretCache: ['cache', vault => closed(secretCache(vault))],
  CachedKv2: ['cache.kv', vault => closed(secretCache(vault)).kv('secret')],
  CachedKv1: ['cache.kv1', vault => closed(secretCache(vault)).kv1('cubbyhole')],
  LeaseSet: ['leases', vault => closed(new LeaseSet(vault))],
  Lease: ['lease', vault => closed(new LeaseSet(vault)).issue(leased as never)],
  CliToken: ['cliToken', () => cliToken({})],
  RenewingCertificate: [
    'certificate',
    async vault => {
      await mountPki(vault, 'pki');
      return closed(await certificate(vault, { role: 'web', request: { common_name: 'localhost' } }));
    },
  ],
};

export const handleMethods: readonly Callee[] = Object.entries(handles).flatMap(
  ([typeName, [name, open]]) => {
    const symbol = exported.get(typeName)?.symbol;
    if (symbol === undefined) throw new Error(`the package exports no type ${typeName}`);
    return fieldsOf(checker.getDeclaredTypeOfSymbol(symbol)).flatMap(field => {
      const last = field.type.getCallSignatures().at(-1);
      const on = async (vault: VaultClient) => {
        const handle = Object(await open(vault));
        return handle[field.name].bind(handle);
      };
      return last === undefined ? [] : [{ ...signatureOf(`${name}.${field.name}`, last), on }];
    });
  },
);
