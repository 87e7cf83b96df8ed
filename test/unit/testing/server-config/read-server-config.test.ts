import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { isVaultError } from '../../../../src/core/errors.ts';
import {
  addConfig,
  emptyConfig,
  readServerConfig,
  ServerConfigError,
} from '../../../../src/testing/server-config/index.ts';
import { factsOf } from '../../../../src/testing/wire/flavor.ts';

const bao = factsOf('openbao-2.7');
const vault = factsOf('vault-1.21');
const trials = Number(process.env['VAULT_LIFECYCLE_TRIALS'] ?? 2000);
const seed = Number(process.env['VAULT_LIFECYCLE_SEED'] ?? 7);

const completeConfig = `
ui            = true
api_addr      = "https://vault.example:8200"
cluster_addr  = "https://vault.example:8201"
default_lease_ttl = "10h"
max_lease_ttl     = 72000
unsafe_allow_api_audit_creation = true
disable_standby_reads = "true"
log_level = "debug"

storage "raft" {
  path    = "./data"
  node_id = "a"
  retry_join { leader_api_addr = "http://127.0.0.1:8210" }
}

listener "tcp" {
  address       = "127.0.0.1:8200"
  tls_cert_file = "cert.pem"
  tls_key_file  = "key.pem"
  tls_client_ca_file = "ca.pem"
  tls_require_and_verify_client_cert = true
}

listener "tcp" {
  address     = "127.0.0.1:8300"
  tls_disable = 1
}

audit "file" "to-stdout" {
  description = "everything"
  options {
    file_path = "stdout"
  }
}

seal "shamir" {}
`;

describe('the diagnostic endpoints that a server configuration enables', () => {
  const diagnosticsOf = (text: string) => readServerConfig(`storage "inmem" {}\n${text}`, bao).diagnostics;

  test('include Prometheus with a telemetry stanza, unless its retention time is 0', () => {
    expect(diagnosticsOf('telemetry { disable_hostname = true }')).toEqual({ prometheus: true });
    expect(diagnosticsOf('telemetry { prometheus_retention_time = "30s" }')).toEqual({ prometheus: true });
    expect(diagnosticsOf('telemetry { prometheus_retention_time = "0s" }')).toEqual({});
    expect(diagnosticsOf('')).toEqual({});
  });

  test('include unauthenticated metrics, introspection and raw storage if they are set', () => {
    const listener = 'listener "tcp" { telemetry { unauthenticated_metrics_access = true } }';
    expect(diagnosticsOf(listener)).toEqual({ openMetrics: true });
    expect(diagnosticsOf('introspection_endpoint = true\nraw_storage_endpoint = "true"')).toEqual({
      introspection: true,
      rawStorage: true,
    });
  });
});

describe('readServerConfig', () => {
  test('parses a complete configuration in HCL', () => {
    expect(readServerConfig(completeConfig, bao)).toEqual({
      apiAddress: 'https://vault.example:8200',
      clusterAddress: 'https://vault.example:8201',
      defaultLeaseTtl: 36_000,
      maxLeaseTtl: 72_000,
      ui: true,
      unsafeAllowApiAudit: true,
      disableStandbyReads: true,
      logLevel: 'debug',
      storage: { type: 'raft', path: './data', nodeId: 'a', retryJoin: true },
      listeners: [
        {
          address: '127.0.0.1:8200',
          tls: { certFile: 'cert.pem', keyFile: 'key.pem', clientCaFile: 'ca.pem' },
        },
        { address: '127.0.0.1:8300' },
      ],
      audit: [
        { type: 'file', path: 'to-stdout', description: 'everything', options: { file_path: 'stdout' } },
      ],
      seal: 'shamir',
      unknown: [],
      diagnostics: {},
    });
  });

  test.each([
    [
      'a list of blocks',
      '{"storage":{"inmem":{}},"listener":[{"tcp":{"address":"127.0.0.1:1","tls_disable":true}}]}',
    ],
    [
      'one block',
      '{"storage":{"inmem":{}},"listener":{"tcp":{"address":"127.0.0.1:1","tls_disable":"true"}}}',
    ],
    // Observed: the server's JSON reader accepts a missing closing brace.
    [
      'no closing brace',
      '{"storage":{"inmem":{}},"listener":[{"tcp":{"address":"127.0.0.1:1","tls_disable":1}}]',
    ],
  ])('parses JSON with %s', (_name, text) => {
    const { storage, listeners } = readServerConfig(text, bao);
    expect(storage).toEqual({ type: 'inmem', retryJoin: false });
    expect(listeners).toEqual([{ address: '127.0.0.1:1' }]);
  });

  test('merges several files with addConfig: lists are appended, and values are replaced', () => {
    const both = addConfig(
      addConfig(emptyConfig, readServerConfig('api_addr = "a"\nlistener "tcp" { tls_disable = 1 }', bao)),
      readServerConfig('api_addr = "b"\nlistener "tcp" { address = "127.0.0.1:1" tls_disable = 1 }', bao),
    );
    expect(both.apiAddress).toBe('b');
    expect(both.listeners.map(({ address }) => address)).toEqual(['127.0.0.1:8200', '127.0.0.1:1']);
  });

  // OpenBao 2.7.2 and Vault 1.21.0 warn of the same names at the same places
  test('reports unknown fields with their line and column', () => {
    const text =
      'ui = true\ndisable_mlock = true\nbogus_thing = 1\nlistener "tcp" {\n  weird = 3\n  tls_disable = 1\n}';
    const places = (facts: typeof bao): string[] =>
      readServerConfig(text, facts).unknown.map(
        ({ name, position }) => `${name} ${position?.line}:${position?.column}`,
      );
    expect(places(bao)).toEqual(['bogus_thing 3:1', 'disable_mlock 2:1', 'weird 5:3']);
    expect(places(vault)).toEqual(['bogus_thing 3:1', 'weird 5:3']);
    expect(readServerConfig('{"foo": 3}', bao).unknown).toEqual([{ name: 'foo' }]);
  });
});

describe('a server configuration is rejected', () => {
  test.each([
    ['a missing value', 'storage "inmem" {\n  x = \n\n', 'At 4:2: object expected closing RBRACE got: EOF'],
    ['an unknown storage', 'storage "bogus" {}', 'unknown storage type bogus'],
    ['a storage type that was removed', 'storage "file" {}', 'unknown storage type file'],
    [
      'an unknown listener',
      'listener "udp" {}',
      `error parsing 'listener': listeners.0: unsupported listener type "udp"`,
    ],
    ['a unix socket', 'listener "unix" {}', 'listeners.0: the fake does not support unix sockets; use "tcp"'],
    ['a bad duration', 'default_lease_ttl = "abc"', 'time: invalid duration "abc"'],
    [
      'a bad boolean',
      'disable_standby_reads = "maybe"',
      'invalid value for disable_standby_reads: strconv.ParseBool: parsing "maybe": invalid syntax',
    ],
    ['a list in place of a string', 'api_addr = ["a"]', 'error parsing "api_addr": expected a string'],
    [
      'an audit device without type',
      'audit {}',
      `error parsing 'audit': a type and a path are needed: audit "file" "path"`,
    ],
    ['endless nesting', `a = ${'['.repeat(200_000)}`, 'nested too deeply'],
  ])('with %s', (_name, text, problem) => {
    let error: unknown;
    try {
      readServerConfig(text, bao);
    } catch (caught) {
      error = caught;
    }
    expect(error).toBeInstanceOf(ServerConfigError);
    expect(isVaultError(error, 'INVALID_INPUT')).toBe(true);
    expect((error as ServerConfigError).problem).toBe(problem);
    expect((error as ServerConfigError).message).toBe(`configuration: ${problem}`);
  });

  test('by Vault with an argument given twice', () => {
    const text = 'api_addr = "a"\napi_addr = "b"';
    expect(readServerConfig(text, bao).apiAddress).toBe('b');
    expect(() => readServerConfig(text, vault)).toThrow(
      'The argument "api_addr" at 2:1 was already set. Each argument can only be defined once',
    );
  });
});

/** Pieces of configurations, put together at random. */
const pieces = [
  'storage ',
  'listener ',
  'audit ',
  'seal ',
  'ui',
  'api_addr',
  'default_lease_ttl',
  'tls_disable',
  'options',
  '"raft" ',
  '"tcp" ',
  '"file" ',
  '{',
  '}',
  '[',
  ']',
  ' = ',
  ' : ',
  ',',
  '"',
  '"x"',
  '1',
  '-1',
  '0x1g',
  '1e',
  'true',
  'null',
  '\n',
  '\r\n',
  '#',
  '//',
  '/*',
  '*/',
  '<<EOF\n',
  'EOF\n',
  '<<-',
  '\\',
  '\\u12',
  '${',
  '$',
  '\0',
  '\ufeff',
  '\ud800',
  '.',
  '+',
] as const;
const texts = fc.oneof(
  fc
    .array(
      fc.oneof(
        { weight: 8, arbitrary: fc.constantFrom(...pieces) },
        fc.string({ unit: 'binary', maxLength: 4 }),
      ),
      { maxLength: 30, size: 'max' },
    )
    .map(parts => parts.join('')),
  // A valid configuration with a few characters changed.
  fc
    .array(
      fc.record({ at: fc.nat(completeConfig.length), cut: fc.nat(6), put: fc.constantFrom(...pieces) }),
      {
        minLength: 1,
        maxLength: 4,
      },
    )
    .map(changes =>
      changes.reduce(
        (text, { at, cut, put }) => text.slice(0, at) + put + text.slice(at + cut),
        completeConfig,
      ),
    ),
);

test('readServerConfig throws only ServerConfigError, for any text', { timeout: 3_600_000 }, async () => {
  await fc.assert(
    fc.property(texts, fc.boolean(), (text, isBao) => {
      try {
        readServerConfig(text, isBao ? bao : vault);
      } catch (error) {
        if (!(error instanceof ServerConfigError)) throw error;
      }
    }),
    { numRuns: trials, seed },
  );
});
