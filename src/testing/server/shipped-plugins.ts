import type { Facts, Flavor } from '../wire/flavor.ts';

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

/** Built-in plugins. For Vault, those of a minimal build. */
const builtIn: Readonly<Record<Flavor, Readonly<Record<PluginType, readonly string[]>>>> = {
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
  'vault-1.21': {
    auth: ['approle', 'cert', 'jwt', 'oidc', 'userpass'],
    database: [],
    secret: ['kv', 'pki', 'ssh', 'transit'],
  },
};

export function pluginNames(facts: Facts, type: PluginType): readonly string[] {
  return builtIn[facts.flavor][type];
}

/** What the released Community Edition of Vault has besides. */
const ofFullVault: Readonly<Record<PluginType, readonly string[]>> = {
  auth: [
    'alicloud',
    'aws',
    'azure',
    'cf',
    'gcp',
    'github',
    'kerberos',
    'kubernetes',
    'ldap',
    'oci',
    'okta',
    'pcf',
    'radius',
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
    'mysql',
    'mysql-aurora',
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
    'ldap',
    'mongodbatlas',
    'nomad',
    'openldap',
    'rabbitmq',
    'terraform',
    'totp',
  ],
};

/** Whether the released server has a plugin built in. */
export function shipsWith(facts: Facts, type: PluginType, name: string): boolean {
  // part of the server itself, so no catalog lists it
  if (type === 'secret' && name === 'database') return true;
  return pluginNames(facts, type).includes(name) || (!facts.openbao && ofFullVault[type].includes(name));
}
