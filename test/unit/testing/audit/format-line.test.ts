import { createHmac } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import type { AuditEvent } from '../../../../src/testing/audit/audit-event.ts';
import { auditHash, formatAuditLine } from '../../../../src/testing/audit/index.ts';
import type { AuthBlock, LogicalResponse } from '../../../../src/testing/endpoint/logical-response.ts';
import type { Operation } from '../../../../src/testing/policy/decision.ts';
import type { AuditDevice } from '../../../../src/testing/records/audit-device.ts';
import type { Mount } from '../../../../src/testing/records/mount.ts';
import type { TokenEntry } from '../../../../src/testing/records/token.ts';
import { type FakeFlavor, factsOf } from '../../../../src/testing/wire/flavor.ts';
import type { Json, JsonObject } from '../../../../src/testing/wire/json.ts';

// Recorded on real servers; the file's own `provenance` member says which and when.
type Line = { [name: string]: Json | undefined } & {
  time: string;
  type: 'request' | 'response';
  request: JsonObject;
  auth?: JsonObject;
  response?: JsonObject;
  error?: string;
};
const vectors = JSON.parse(readFileSync(new URL('./vectors/lines.json', import.meta.url), 'utf8')) as {
  lines: Record<FakeFlavor, { raw: Line; hashed: Line }[]>;
};

function device(options: Record<string, string> = {}): AuditDevice {
  return {
    path: 'file/',
    type: 'file',
    description: '',
    options: { file_path: 'stdout', ...options },
    local: false,
    uuid: 'u',
    accessor: 'a',
    salt: '7d4b1b7e-0000-4000-8000-000000000000',
    declared: true,
  };
}

function texts(value: Json | undefined): string[] {
  return (value as string[] | undefined) ?? [];
}

/** The event that must have led to a recorded line, put together from the unhashed line. */
function eventOf({ raw: line }: { raw: Line }): AuditEvent {
  const { request, auth, response } = line;
  const kv2 = String(request['path']).startsWith('secret/');
  const mount = {
    path: (request['mount_point'] as string | undefined) ?? '',
    class: request['mount_class'] ?? 'secret',
    type: request['mount_type'] ?? '',
    accessor: response?.['mount_accessor'] ?? request['mount_accessor'] ?? 'x',
    running_plugin_version: request['mount_running_version'] ?? '',
    options: kv2 ? { version: '2' } : null,
    config: {},
  } as unknown as Mount;
  const hasToken = request['client_token_accessor'] !== undefined || auth?.['token_type'] === 'batch';
  const left = (auth?.['remaining_uses'] as number | undefined) ?? 0;
  const token = {
    id: request['client_token'],
    accessor: request['client_token_accessor'] ?? '',
    type: auth?.['token_type'],
    display_name: auth?.['display_name'] ?? '',
    policies: texts(auth?.['token_policies']),
    meta: auth?.['metadata'] ?? null,
    num_uses: left === 0 ? 0 : left === 1 ? -1 : left - 1,
    creationMs: Date.parse((auth?.['token_issue_time'] as string | undefined) ?? line.time),
    creation_ttl: auth?.['token_ttl'] ?? 0,
    entity_id: auth?.['entity_id'] ?? '',
    namespace: { id: 'root', path: '' },
  } as unknown as TokenEntry;
  const results = auth?.['policy_results'] as JsonObject | undefined;
  const granting = ((results?.['granting_policies'] as JsonObject[] | undefined) ?? [])
    .map(each => each['name'] as string | undefined)
    .filter(name => name !== undefined);
  const login = line.type === 'response' && !hasToken && response?.['auth'] !== undefined;
  const loginRejected = line.error === 'invalid credentials';
  const decision =
    results === undefined && !login && !loginRejected
      ? undefined
      : {
          allowed: login || loginRejected || results?.['allowed'] === true,
          root: granting.includes('root'),
          sudo: false,
          granting,
        };
  const headers = Object.entries((request['headers'] ?? {}) as Record<string, string[]>);
  return {
    phase: line.type,
    timeMs: Date.parse(line.time),
    request: {
      id: request['id'] as string,
      operation: request['operation'] as Operation,
      path: request['path'] as string,
      mount,
      data: (request['data'] as JsonObject | undefined) ?? {},
      headers: Object.fromEntries(headers.map(([name, values]) => [name, values.join(', ')])),
      namespace: { id: 'root', path: '' },
      clientToken:
        request['client_token'] === undefined
          ? ''
          : String(auth?.['client_token'] ?? request['client_token']),
      token: hasToken ? token : undefined,
      remoteAddress: request['remote_address'] as string,
      remotePort: request['remote_port'] as number,
      wrapTtl: (request['wrap_ttl'] as number | undefined) ?? 0,
      wrapFormat: '',
      body: new Uint8Array(0),
    },
    decision,
    policies: texts(auth?.['policies']),
    identityPolicies: texts(auth?.['identity_policies']),
    response: responseOf(line),
    wrapInfo: response?.['wrap_info'] as AuditEvent['wrapInfo'],
    error: errorOf(line),
  };
}

function errorOf(line: Line): string | undefined {
  const data = line.response?.['data'] as JsonObject | undefined;
  if (typeof data?.['error'] === 'string') return data['error'];
  return line.error;
}

function responseOf({ response, request }: Line): LogicalResponse | undefined {
  if (response === undefined) return undefined;
  const granted = response['auth'] as JsonObject | undefined;
  const data = response['data'] as JsonObject | undefined;
  const warnings = response['warnings'] as string[] | undefined;
  const raw = data?.['http_raw_body'];
  const envelope = typeof raw === 'string' ? (JSON.parse(raw) as JsonObject) : undefined;
  const auth = granted && {
    client_token: granted['client_token'],
    accessor: granted['accessor'] ?? '',
    policies: granted['policies'],
    token_policies: granted['token_policies'],
    metadata: granted['metadata'] ?? null,
    lease_duration: granted['token_ttl'] ?? 0,
    entity_id: granted['entity_id'] ?? '',
    token_type: granted['token_type'],
    num_uses: granted['num_uses'] ?? 0,
  };
  const login = granted?.['display_name'] === 'approle';
  return {
    ...(envelope
      ? { status: 404, data: envelope['data'] as JsonObject | null }
      : data && !('error' in data) && { data }),
    warnings: [...((envelope?.['warnings'] as string[] | null | undefined) ?? []), ...(warnings ?? [])],
    ...(auth && { auth: auth as unknown as AuthBlock }),
    ...(login && { login: { policies: [], displayName: 'approle' } }),
    ...(request['operation'] === 'read' && {}),
  };
}

/** Removes the fields in which a real server may differ: nanoseconds, and those that the fake does not know. */
function comparable(line: Line): unknown {
  const copy = structuredClone(line) as unknown as Record<string, Record<string, unknown>>;
  delete copy['time'];
  delete copy['request']?.['request_uri'];
  for (const holder of [copy['auth'], copy['response']?.['auth'] as Record<string, unknown> | undefined]) {
    if (holder !== undefined) delete holder['entity_created'];
  }
  return copy;
}

/** A rejected unwrap is logged before its mount is looked up. The fake does not reproduce that. */
function isInScope({ raw }: { raw: Line }): boolean {
  return raw.error !== 'wrapping token is not valid or does not exist';
}

/** The line with every hash replaced by a placeholder, which shows which values are hashed. */
function shape(line: Line): string {
  return JSON.stringify(comparable(line)).replace(/hmac-sha256:[0-9a-f]{64}/g, 'HMAC');
}

describe.each<FakeFlavor>(['openbao-2.7', 'openbao-2.6', 'vault-1.21'])(
  'audit lines of a fake %s',
  flavor => {
    const facts = factsOf(flavor);
    const config = flavor === 'vault-1.21' ? { 'user-agent': { hmac: false } } : {};
    const named = vectors.lines[flavor].filter(isInScope).map((pair, index) => ({
      name: `${index} ${pair.raw.type} ${pair.raw.request['operation']} ${pair.raw.request['path']}`,
      pair,
    }));

    it.each(named)("match the real server's line $name field for field when log_raw is set", ({ pair }) => {
      const line = formatAuditLine(eventOf(pair), device({ log_raw: 'true' }), config, facts);
      expect(JSON.stringify(comparable(JSON.parse(line) as Line))).toBe(JSON.stringify(comparable(pair.raw)));
    });

    it.each(named)("hash the same fields as the real server's line $name", ({ pair }) => {
      const line = formatAuditLine(eventOf(pair), device(), config, facts);
      expect(shape(JSON.parse(line) as Line)).toBe(shape(pair.hashed));
    });
  },
);

describe('an audit device', () => {
  const facts = factsOf('openbao-2.7');
  const first = vectors.lines['openbao-2.7'].find(
    ({ raw }) =>
      raw.type === 'response' && raw.request['path'] === 'k1/' && raw.request['operation'] === 'list',
  );
  const list = eventOf(first as { raw: Line });

  it('computes HMAC-SHA256 with the text of its salt as the key', () => {
    const { salt } = device();
    expect(auditHash({ salt }, 'hello')).toBe(
      `hmac-sha256:${createHmac('sha256', salt).update('hello').digest('hex')}`,
    );
    expect(auditHash({ salt }, 'hello')).toBe(auditHash({ salt }, 'hello'));
    expect(auditHash({ salt: 'other' }, 'hello')).not.toBe(auditHash({ salt }, 'hello'));
  });

  it('writes the configured prefix before each line', () => {
    expect(formatAuditLine(list, device({ prefix: '@cee: ' }), {}, facts)).toMatch(/^@cee: \{"time":/);
  });

  it('logs the number of keys instead of the keys if elide_list_responses is set', () => {
    const line = JSON.parse(
      formatAuditLine(list, device({ elide_list_responses: 'true' }), {}, facts),
    ) as Line;
    expect(line.response?.['data']).toEqual({ keys: 1 });
  });

  it('does not hash accessors with hmac_accessor=false', () => {
    const line = JSON.parse(formatAuditLine(list, device({ hmac_accessor: 'false' }), {}, facts)) as Line;
    expect(line.auth?.['accessor']).toBe(first?.raw.auth?.['accessor']);
    expect(line.auth?.['client_token']).toMatch(/^hmac-sha256:/);
  });

  it('hashes a header that is configured with hmac, even with log_raw', () => {
    const event = { ...list, request: { ...list.request, headers: { 'x-foo': 'hello', 'x-other': 'no' } } };
    const raw = device({ log_raw: 'true' });
    const line = JSON.parse(formatAuditLine(event, raw, { 'x-foo': { hmac: true } }, facts)) as Line;
    expect(line.request['headers']).toEqual({ 'x-foo': [auditHash(raw, 'hello')] });
  });
});
