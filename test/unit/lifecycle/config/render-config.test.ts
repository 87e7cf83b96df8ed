import { describe, expect, it } from 'vitest';
import {
  renderSealConfig,
  renderServerConfig,
  type SealConfig,
  type ServerConfig,
} from '../../../../src/lifecycle/config/index.ts';

// That servers accept the result is shown in test/e2e/live/server-config.test.ts.
const facts: ServerConfig = {
  product: 'openbao',
  nodeId: 'a',
  nodes: ['a', 'b', 'c'].map(id => ({ id, apiAddress: `https://${id}.example:8200` })),
  dataDir: '/data',
  tls: { certFile: '/cert.pem', keyFile: '/key.pem' },
  auditFiles: ['/audit.log', 'stdout'],
};
const transit = {
  type: 'transit',
  address: 'https://kms.example',
  mount_path: 'transit',
  key_name: 'k',
} as const;
const local = { type: 'static', current_key_id: 'k1', current_key: 'file:///key' } as const;
const render = (changes: object): string => renderServerConfig({ ...facts, ...changes }).replace(/ +/g, ' ');
const at = (apiAddress: string): object => ({ nodes: [{ id: 'a', apiAddress }] });

it('renderServerConfig escapes HCL template sequences', () => {
  expect(render({ clusterName: `%{a} \${b} 5%` })).toContain('"\\u0025{a} \\u0024{b} 5%"');
});

describe('renderServerConfig', () => {
  it.each([
    [{}, 'disable_unauthed_generate_root_endpoints = false'],
    [{ product: 'vault', auditFiles: undefined }, 'enable_unauthenticated_access = ["generate-root"]'],
  ])('allows tokenless root generation only with generateRootWithoutToken (config %j)', (product, line) => {
    expect(render(product)).not.toContain(line);
    expect(render({ ...product, generateRootWithoutToken: true })).toContain(line);
    expect(() => render({ ...product, generateRootWithoutToken: 'false' })).toThrow(
      'generateRootWithoutToken',
    );
  });

  it('sets http_read_timeout only if httpReadTimeout is given, and rejects zero', () => {
    expect(render({})).not.toContain('http_read_timeout');
    expect(render({ httpReadTimeout: '10m' })).toMatch(/listener "tcp" {[^}]*http_read_timeout = "600s"/);
    expect(() => render({ httpReadTimeout: '0s' })).toThrow('httpReadTimeout');
  });

  it('writes retry_join for every other node, unless retryJoin is false', () => {
    expect(render({}).match(/(?<=leader_api_addr = ).*/g)).toEqual([
      '"https://b.example:8200"',
      '"https://c.example:8200"',
    ]);
    expect(render({ retryJoin: false })).not.toContain('retry_join');
  });

  it.each([
    ['https://a.example:8200/', 'https://a.example:8201', '0.0.0.0:8200'],
    ['https://a.example', 'https://a.example:444', '0.0.0.0:443'],
    ['https://[2001:db8::1]:8200', 'https://[2001:db8::1]:8201', '[::]:8200'],
  ])('derives the cluster and listener addresses from the API address %s', (address, cluster, listener) => {
    expect(render(at(address))).toContain(`cluster_addr = "${cluster}"`);
    expect(render(at(address))).toContain(` address = "${listener}"`);
  });

  it('marks previousSeal as disabled for a seal migration, and leaves the new seal enabled', () => {
    expect(render({ seal: transit, previousSeal: local }).match(/seal "\w+"|disabled.*/g)).toEqual([
      'seal "transit"',
      'seal "static"',
      'disabled = "true"',
    ]);
  });

  it.each([
    ['config: has no setting "tls_disable"', { tls_disable: true }],
    ['product: must be one of', { product: 'bao' }],
    ['nodeId: must be the id of one of the nodes: a, b, c', { nodeId: 'd' }],
    ['nodes: must name at least one', { nodes: [] }],
    ['nodes[3].id: must differ from nodes[0].id', { nodes: [...facts.nodes, ...facts.nodes] }],
    [
      'nodes[1].apiAddress: must differ from nodes[0].clusterAddress',
      { nodes: [facts.nodes[0], { id: 'b', apiAddress: 'https://A.example:8201' }] },
    ],
    ['nodes[0].apiAddress: must be an https address', at('http://a.example:8200')],
    ['nodes[0].apiAddress: must be an https address such', at('https://{{GetPrivateIP}}:8200')],
    ['nodes[0].apiAddress: must be an address that other machines', at('https://0.0.0.0:8200')],
    ['listen.api: must be a host and a port', { listen: { api: '8200' } }],
    ['dataDir: contains a control character', { dataDir: '/data\n' }],
    ['tls: must be an object', { tls: undefined }],
    ['ui: must be one of true, false', { ui: 'false' }],
    ['defaultLeaseTtl: is 1h, and must not be longer', { maxLeaseTtl: '30m' }],
    ['defaultLeaseTtl: must be whole seconds', { defaultLeaseTtl: 0 }],
    ['auditFiles: must list the files', { auditFiles: undefined }],
    ['auditFiles[1]: is listed twice', { auditFiles: ['/a', '/a'] }],
    ['auditFiles: Vault enables audit devices only through its API', { product: 'vault' }],
    ['seal.type: Vault has no static seal', { product: 'vault', seal: local }],
  ])('rejects an invalid configuration with the message: %s', (message, changes) => {
    expect(() => render(changes)).toThrow(message);
  });
});

describe('renderSealConfig', () => {
  it('writes a block for a KMS, and none for Shamir', () => {
    expect(renderSealConfig({ type: 'shamir' }, { disabled: true })).toBe('');
    expect(renderSealConfig({ type: 'awskms', region: 'eu-west-1', kms_key_id: 'alias/v' })).toBe(
      'seal "awskms" {\n  region     = "eu-west-1"\n  kms_key_id = "alias/v"\n}\n',
    );
  });

  it.each([
    ['seal.token', { ...transit, token: 'hunter2' }],
    ['seal.address', { ...transit, address: 'https://user:hunter2@kms.example' }],
    ['seal.current_key', { ...local, current_key: 'hunter2' }],
    ['seal.key_name', { ...transit, key_name: undefined }],
    ['seal', { ...local, previous_key_id: 'k0' }],
    ['seal.type', undefined],
  ])('rejects an invalid %s without leaking a secret', (where, seal) => {
    expect(() => renderSealConfig(seal as SealConfig)).toThrow(
      expect.objectContaining({
        code: 'INVALID_INPUT',
        where,
        message: expect.not.stringContaining('hunter2'),
      }),
    );
  });
});
