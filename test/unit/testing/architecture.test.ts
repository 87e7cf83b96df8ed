// @module-tag heavy

import { describe, expect, test } from 'vitest';
import { describeImport, files, imports } from '../../support/source-imports.ts';

/**
 * The folders of the fake from the ground up, each with those it may import from, types included. A row names only
 * folders above it, so there is no cycle.
 */
const allowedImports: Readonly<Record<string, readonly string[]>> = {
  wire: [],
  x509: ['wire'],
  controls: ['wire'],
  storage: ['wire', 'controls'],
  records: ['wire'],
  policy: ['wire'],
  endpoint: ['wire', 'controls', 'storage', 'records', 'policy'],
  audit: ['wire', 'records', 'policy', 'endpoint'],
  server: ['wire', 'controls', 'storage', 'records', 'policy', 'endpoint', 'audit'],
  cluster: ['wire', 'controls', 'storage', 'records', 'endpoint', 'server'],
  'engine-parts': ['wire', 'x509', 'controls', 'endpoint'],
  engines: ['wire', 'storage', 'records', 'endpoint', 'server'],
  'engines/token': ['wire', 'storage', 'records', 'engine-parts', 'endpoint', 'server', 'engines'],
  'engines/approle': ['wire', 'storage', 'records', 'endpoint', 'server', 'engines'],
  'engines/userpass': ['wire', 'storage', 'records', 'endpoint', 'server', 'engines'],
  'engines/jwt': ['wire', 'storage', 'records', 'endpoint', 'cluster', 'engines', 'engine-parts'],
  'engines/kv': ['wire', 'storage', 'policy', 'endpoint', 'audit', 'engines'],
  'engines/transit': ['wire', 'controls', 'storage', 'endpoint', 'engines', 'engine-parts'],
  'engines/identity': ['wire', 'records', 'endpoint', 'server', 'engines'],
  pgp: ['wire', 'controls', 'endpoint'],
  'password-policy': ['wire', 'controls'],
  'sys/plugins': ['wire', 'endpoint', 'server'],
  'sys/mounts': ['wire', 'records', 'endpoint', 'server', 'cluster'],
  'sys/raft': ['wire', 'controls', 'storage', 'endpoint', 'cluster', 'engine-parts'],
  'sys/status': ['wire', 'storage', 'records', 'endpoint', 'audit', 'server', 'cluster'],
  'sys/keys': ['wire', 'storage', 'endpoint', 'server', 'cluster', 'pgp', 'sys/status'],
  'sys/namespaces': ['wire', 'storage', 'endpoint', 'server', 'cluster', 'sys/keys'],
  sys: [
    'wire',
    'storage',
    'records',
    'policy',
    'endpoint',
    'server',
    'cluster',
    'password-policy',
    'sys/plugins',
    'sys/mounts',
    'sys/raft',
    'sys/status',
    'sys/keys',
    'sys/namespaces',
  ],
  'dispatch/help': ['wire', 'records', 'endpoint', 'sys'],
  'engines/cert': ['wire', 'endpoint', 'engines', 'x509', 'engine-parts'],
  'engines/database': [
    'wire',
    'controls',
    'endpoint',
    'server',
    'cluster',
    'engines',
    'x509',
    'engine-parts',
    'password-policy',
  ],
  'engines/directory': ['wire', 'storage', 'endpoint', 'engines'],
  'engines/github': ['wire', 'endpoint', 'engines', 'engines/directory'],
  'engines/kubernetes': ['wire', 'storage', 'endpoint', 'engines', 'x509', 'engine-parts'],
  'engines/ldap': [
    'wire',
    'storage',
    'endpoint',
    'server',
    'engines',
    'engines/directory',
    'x509',
    'engine-parts',
  ],
  'engines/oidc': ['endpoint', 'engines/jwt'],
  'engines/okta': ['wire', 'endpoint', 'server', 'engines', 'engines/directory'],
  'engines/pki': ['wire', 'storage', 'endpoint', 'engines', 'x509', 'engine-parts'],
  'engines/radius': ['wire', 'endpoint', 'server', 'engines', 'engines/directory'],
  'engines/ssh': ['wire', 'endpoint', 'engines', 'engine-parts'],
  'engines/cloud': ['wire', 'storage', 'endpoint', 'engines', 'engines/directory', 'engine-parts'],
  dispatch: [
    'wire',
    'controls',
    'storage',
    'records',
    'policy',
    'endpoint',
    'server',
    'cluster',
    'engines',
    'engines/token',
    'engines/approle',
    'audit',
    'engines/userpass',
    'engines/jwt',
    'engines/kv',
    'engines/transit',
    'engines/identity',
    'pgp',
    'sys/mounts',
    'sys/raft',
    'sys/status',
    'sys/keys',
    'sys',
    'dispatch/help',
    'engines/cloud',
    'engines/cert',
    'engines/database',
    'engines/github',
    'engines/kubernetes',
    'engines/ldap',
    'engines/oidc',
    'engines/okta',
    'engines/pki',
    'engines/radius',
    'engines/ssh',
  ],
  http1: ['wire'],
  adapters: ['wire', 'controls', 'cluster', 'x509', 'dispatch', 'http1'],
  api: [
    'wire',
    'controls',
    'records',
    'policy',
    'endpoint',
    'server',
    'cluster',
    'sys/keys',
    'sys',
    'engines/directory',
    'dispatch',
    'adapters',
  ],
  '.': ['wire', 'controls', 'cluster', 'dispatch', 'adapters', 'api'],
  msw: ['adapters'],
  'server-config': ['wire', 'cluster'],
  launcher: ['wire', 'x509', 'engine-parts', 'cluster', 'adapters', 'api', 'server-config'],
};

const below = 'testing/';
const folderOf = (file: string): string => file.slice(below.length, file.lastIndexOf('/')) || '.';

describe('each source folder of the fake', () => {
  const found = imports
    .filter(({ from, to }) => from.startsWith(below) && to.startsWith(below))
    .map(each => ({ ...each, folder: folderOf(each.from), target: folderOf(each.to) }))
    .filter(({ folder, target }) => folder !== target);

  test('has a row in the layering table allowedImports', () => {
    const folders = new Set(files.filter(file => file.startsWith(below)).map(folderOf));
    expect([...folders].sort()).toEqual(Object.keys(allowedImports).sort());
  });

  test('imports only from the folders that allowedImports lists for it', () => {
    const wrong = found.filter(({ folder, target }) => !allowedImports[folder]?.includes(target));
    expect(wrong.map(describeImport)).toEqual([]);
  });

  test('has a row in allowedImports that lists only lower layers, and only those that it really imports', () => {
    const rows = Object.keys(allowedImports);
    const wrong = Object.entries(allowedImports).flatMap(([folder, targets], index) =>
      targets
        .filter(
          target =>
            !rows.slice(0, index).includes(target) ||
            !found.some(each => each.folder === folder && each.target === target),
        )
        .map(target => `${folder} -> ${target}`),
    );
    expect(wrong).toEqual([]);
  });
});
