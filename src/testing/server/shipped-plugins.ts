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
  // The database engine is part of the server itself, so no catalog lists it.
  if (type === 'secret' && name === 'database') return true;
  return pluginNames(facts, type).includes(name) || (!facts.openbao && ofFullVault[type].includes(name));
}

/** The versions of plugins whose code is in a repository of its own. */
const ownVersions: Readonly<Partial<Record<FakeFlavor, Readonly<Record<string, string>>>>> = {
  'vault-2.0': {
    'auth alicloud': '0.23.1',
    'auth azure': '0.24.0',
    'auth cf': '0.23.0',
    'auth gcp': '0.23.1',
    'auth jwt': '0.26.3',
    'auth kerberos': '0.17.1',
    'auth kubernetes': '0.24.1',
    'auth oci': '0.21.1',
    'database couchbase-database-plugin': '0.16.1',
    'database elasticsearch-database-plugin': '0.20.1',
    'database mongodbatlas-database-plugin': '0.17.1',
    'database redis-database-plugin': '0.8.1',
    'database redis-elasticache-database-plugin': '0.9.1',
    'database snowflake-database-plugin': '0.16.0',
    'secret ad': '0.22.1',
    'secret alicloud': '0.22.1',
    'secret azure': '0.25.0',
    'secret gcp': '0.24.0',
    'secret gcpkms': '0.24.0',
    'secret kubernetes': '0.13.1',
    'secret mongodbatlas': '0.17.1',
    'secret openldap': '0.18.0',
    'secret terraform': '0.14.1',
  },
  'vault-1.21': { 'auth jwt': '0.25.0' },
};

export function pluginVersion(facts: Facts, type: PluginType, name: string): string {
  if (type === 'secret' && name === 'kv') return facts.kvPluginVersion;
  const own = ownVersions[facts.flavor]?.[`${type} ${name}`];
  return own === undefined ? facts.builtinPluginVersion : `v${own}+builtin`;
}

export function deprecationStatus(name: string): 'deprecated' | 'supported' {
  return name === 'ad' || name === 'pcf' ? 'deprecated' : 'supported';
}
