import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import type { Operation } from '../../../../src/testing/policy/decision.ts';
import { buildAcl, parsePolicy } from '../../../../src/testing/policy/index.ts';
import { type FakeFlavor, factsOf } from '../../../../src/testing/wire/flavor.ts';
import type { JsonObject } from '../../../../src/testing/wire/json.ts';

interface DecisionCase {
  policies: string[];
  requests: [method: string, path: string, data: JsonObject, wrapTtl?: number][];
  answers: Record<FakeFlavor, { allowed: string; capabilities: Record<string, string[]> } | null>;
}

// Recorded on real servers; the file's own `provenance` member says which and when.
const vectors = JSON.parse(readFileSync(new URL('./vectors/decisions.json', import.meta.url), 'utf8')) as {
  cases: DecisionCase[];
};

const operations: Record<string, Operation> = {
  GET: 'read',
  PUT: 'update',
  LIST: 'list',
  SCAN: 'scan',
  DELETE: 'delete',
};

function aclOf(policies: readonly string[], flavor: FakeFlavor): ReturnType<typeof buildAcl> {
  const facts = factsOf(flavor);
  const parsed = policies.map((text, index) => parsePolicy(`t${index}`, text, facts));
  return buildAcl(parsed, { root: false, entity: undefined }, facts);
}

describe.each<FakeFlavor>(['openbao-2.7', 'openbao-2.6', 'vault-1.21'])('policies on %s', flavor => {
  const accepted = vectors.cases.filter(({ answers }) => answers[flavor] !== null);

  it.each(accepted)('allow and deny the same requests as the server in recorded case %#', each => {
    const recorded = each.answers[flavor];
    const acl = aclOf(each.policies, flavor);
    const decided = each.requests.map(([method, path, data, wrapTtl = 0], index) => {
      if (recorded?.allowed[index] === '-') return '-';
      const operation = operations[method] as Operation;
      return acl.decide({ operation, path, data, wrapTtl }).allowed ? 'Y' : 'N';
    });
    expect(decided.join('')).toBe(recorded?.allowed);
    const paths = Object.keys(recorded?.capabilities ?? {});
    expect(Object.fromEntries(paths.map(path => [path, acl.capabilities(path)]))).toEqual(
      recorded?.capabilities,
    );
  });
});

describe('buildAcl', () => {
  const facts = factsOf('openbao-2.7');
  const entity = {
    id: 'e1',
    name: 'al*ice',
    metadata: { team: 'blue', dir: 'a/b' },
    policies: [],
    aliases: [{ id: 'a1', name: 'role', mount_accessor: 'auth_approle_1', metadata: { env: 'dev' } }],
  };
  const read = (path: string): { operation: Operation; path: string; data: JsonObject; wrapTtl: number } => ({
    operation: 'read',
    path,
    data: {},
    wrapTtl: 0,
  });
  const acl = (text: string, flavor: FakeFlavor = 'openbao-2.7') =>
    buildAcl([parsePolicy('p', text, factsOf(flavor))], { root: false, entity }, factsOf(flavor));

  it('allows the root token everything, and names root as the granting policy', () => {
    const root = buildAcl([], { root: true, entity: undefined }, facts);
    expect(root.decide(read('sys/raw/x'))).toMatchObject({ allowed: true, root: true, granting: ['root'] });
    expect(root.capabilities('any')).toEqual(['root']);
  });

  it('fills templates from the entity and its aliases', () => {
    const policy = acl(`
      path "kv/{{identity.entity.id}}/*" { capabilities = ["read"] }
      path "kv/{{ identity.entity.metadata.team }}" { capabilities = ["read"] }
      path "kv/{{identity.entity.aliases.auth_approle_1.metadata.env}}-x" { capabilities = ["read"] }
      path "kv/{{identity.entity.metadata.missing}}*" { capabilities = ["read"] }`);
    expect(policy.decide(read('kv/e1/a')).allowed).toBe(true);
    expect(policy.decide(read('kv/blue')).allowed).toBe(true);
    expect(policy.decide(read('kv/dev-x')).allowed).toBe(true);
    expect(policy.decide(read('kv/other')).allowed).toBe(false);
  });

  // Seen on OpenBao 2.7.2 (400 `Forbidden` for every request), 2.6.2 (403) and Vault 1.21.0 (acts as wildcard).
  it('with "*" in a templated entity name gives 400 on OpenBao 2.7, denies on 2.6, and allows on Vault', () => {
    const text = 'path "kv/{{identity.entity.name}}" { capabilities = ["read"] }';
    expect(() => acl(text).decide(read('kv/alice'))).toThrow(
      expect.objectContaining({ status: 400, text: 'Forbidden' }),
    );
    expect(acl(text, 'openbao-2.6').decide(read('kv/al*ice')).allowed).toBe(false);
    expect(acl(text, 'vault-1.21').decide(read('kv/al*ice')).allowed).toBe(true);
  });

  it('ignores a path block once the time in its expiration field has passed', () => {
    let nowMs = Date.parse('2026-01-01T00:00:00Z');
    const policy = parsePolicy(
      'p',
      'path "a" { capabilities=["read"] expiration="2026-01-02T00:00:00Z" }',
      facts,
    );
    const timed = buildAcl([policy], { root: false, entity: undefined }, facts, () => nowMs);
    expect(timed.decide(read('a')).allowed).toBe(true);
    nowMs += 86_400_000;
    expect(timed.decide(read('a')).allowed).toBe(false);
  });

  it('explains a decision with the matching path rule and the policies that contain the rule', () => {
    const both = buildAcl(
      [
        parsePolicy('one', 'path "a/*" { capabilities=["read"] }', facts),
        parsePolicy('two', 'path "a/*" { capabilities=["list"] }', facts),
      ],
      { root: false, entity: undefined },
      facts,
    );
    expect(both.explain(read('a/b'))).toMatchObject({
      granting: ['one'],
      pattern: 'a/*',
      reason: 'path "a/*" of one, two grants read',
    });
    expect(both.explain({ ...read('a/b'), operation: 'delete' }).reason).toBe(
      'path "a/*" of one, two does not grant delete',
    );
    expect(both.explain(read('b')).reason).toBe('no policy has a matching path');
  });

  it('reports whether any path below a mount is allowed', () => {
    expect(acl('path "kv/a/b" { capabilities=["read"] }').reachesBelow('kv/')).toBe(true);
    expect(acl('path "k*" { capabilities=["read"] }').reachesBelow('kv/')).toBe(true);
    expect(acl('path "+/a" { capabilities=["read"] }').reachesBelow('kv/')).toBe(true);
    expect(acl('path "kv/*" { capabilities=["deny"] }').reachesBelow('kv/')).toBe(false);
    expect(acl('path "other/*" { capabilities=["read"] }').reachesBelow('kv/')).toBe(false);
  });
});
