import { passwordPolicies } from '../../../src/engines/index.ts';
import { type RoundTrip, roundTrip } from './round-trip.ts';

const pin = (length: number): string => `length = ${length}\nrule "charset" { charset = "0123456789" }`;

/** The round trips of `./engines`. */
export const engineRows: readonly RoundTrip[] = [
  roundTrip({
    method: 'PasswordPolicies.write',
    what: 'a password policy',
    async create({ root }, name) {
      await passwordPolicies(root).write(name, pin(8));
      return passwordPolicies(root);
    },
    read: async (policies, name) => ({ policy: await policies.read(name) }),
    write: (policies, name, read) => policies.write(name, read.policy.replace('= 8', '= 9')),
    changed: { policy: pin(9) },
    copy: { except: [] },
  }),
];

/** Writes that share a path with a read but have no round trip, each with the reason. */
export const engineExceptions: Readonly<Record<string, string>> = {
  'Database.writeConnection': 'It has no row yet.',
  'Database.writeRole': 'It has no row yet.',
  'Database.writeStaticRole': 'It has no row yet.',
  'IdentityAliases.update': 'It has no row yet.',
  'IdentityAliases.write': 'It has no row yet.',
  'IdentityRecords.write': 'It has no row yet.',
  'Namespaces.create': 'It has no row yet.',
  'Namespaces.patch': 'It has no row yet.',
  'Pki.writeRole': 'It has no row yet.',
  'Plugins.register': 'It has no row yet.',
  'Quotas.configure': 'It has no row yet.',
  'Quotas.writeRateLimit': 'It has no row yet.',
  'Ssh.generateCa': 'It has no row yet.',
  'Ssh.writeRole': 'It has no row yet.',
  'TransitKeys.configure': 'It has no row yet.',
  'TransitKeys.create': 'It has no row yet.',
};
