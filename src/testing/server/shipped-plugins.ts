import type { Facts, FakeFlavor } from '../wire/flavor.ts';

export type PluginType = 'auth' | 'database' | 'secret';

const databases = [
  'cassandra-database-plugin',
  'influxdb-database-plugin',
  'mysql-aurora-database-plugin',
  'mysql-database-plugin',
  'mysql-legacy-database-plugin',
  'mysql-rds-database-plugin',
  'postgresql-database-plugin',
  'redis-database-plugin',
  'valkey-database-plugin',
];

/** The plugins of the released Community Edition of Vault. */
const ofFullVault: Readonly<Record<PluginType, readonly string[]>> = {
  auth: [
    'alicloud',
    'approle',
    'aws',
    'azure',
    'cert',
    'cf',
    'gcp',
    'github',
    'jwt',
    'kerberos',
    'kubernetes',
    'ldap',
    'oci',
    'oidc',
    'okta',
    'pcf',
    'radius',
    'userpass',
  ],
  database: [
    'cassandra',
    'couchbase',
    'elasticsearch',
    'hana',
    'influxdb',
    'mongodb',
    'mongodbatlas',
    'mssql',
    'mysql-aurora',
    'mysql',
    'mysql-legacy',
    'mysql-rds',
    'postgresql',
    'redis',
    'redis-elasticache',
    'redshift',
    'snowflake',
  ].map(name => `${name}-database-plugin`),
  secret: [
    'ad',
    'alicloud',
    'aws',
    'azure',
    'consul',
    'gcp',
    'gcpkms',
    'kubernetes',
    'kv',
    'ldap',
    'mongodbatlas',
    'nomad',
    'openldap',
    'pki',
    'rabbitmq',
    'ssh',
    'terraform',
    'totp',
    'transit',
  ],
};

/** Built-in plugins. For Vault 1.21, those of a minimal build. */
const builtIn: Readonly<Record<FakeFlavor, Readonly<Record<PluginType, readonly string[]>>>> = {
  'openbao-2.7': {
    auth: ['approle', 'cert', 'jwt', 'kubernetes', 'oidc', 'userpass'],
    database: databases,
    secret: ['kubernetes', 'kv', 'pki', 'rabbitmq', 'ssh', 'totp', 'transit'],
  },
  'openbao-2.6': {
    auth: ['approle', 'cert', 'jwt', 'kerberos', 'kubernetes', 'ldap', 'oidc', 'radius', 'userpass'],
    database: databases,
    secret: ['kubernetes', 'kv', 'ldap', 'openldap', 'pki', 'rabbitmq', 'ssh', 'totp', 'transit'],
  },
  'vault-2.0': ofFullVault,
  'vault-1.21': {
    auth: ['approle', 'cert', 'jwt', 'oidc', 'userpass'],
    database: [],
    secret: ['kv', 'pki', 'ssh', 'transit'],
  },
};

export function pluginNames(facts: Facts, type: PluginType): readonly string[] {
  return builtIn[facts.flavor][type];
}

/** Whether the released server has a plugin built in. */
export function shipsWith(facts: Facts, type: PluginType, name: string): boolean {
  // part of the server itself, so no catalog lists it
  if (type === 'secret' && name === 'database') return true;
  return pluginNames(facts, type).includes(name) || (!facts.openbao && ofFullVault[type].includes(name));
}

export function pluginVersion(facts: Facts, _type: PluginType, name: string): string {
  return /^(kv|jwt)$/.test(name) ? facts.kvPluginVersion : facts.builtinPluginVersion;
}
