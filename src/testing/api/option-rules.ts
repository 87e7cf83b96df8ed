import type { FakeSeal } from '../cluster/kms.ts';
import { type DeclaredAudit, type Diagnostics, defaultTiming, type Timing } from '../cluster/world.ts';
import {
  aBoolean,
  aFunction,
  anObject,
  arrayOf,
  aString,
  aTtl,
  either,
  httpUrl,
  notNegative,
  objectOf,
  oneOf,
  type Rule,
  type Rules,
  wholeNumber,
} from '../controls/check-argument.ts';
import { flavors } from '../wire/flavor.ts';
import type { FakeClusterOptions, FakeOptions, FakeVaultOptions } from './fake-options.ts';

/** Rules for the options of `createFakeVault`. */
export function vaultRules(): Rules<FakeVaultOptions> {
  return {
    ...fakeRules(),
    state: oneOf('dev', 'uninitialized', 'sealed'),
    rootToken: aString,
    shares: wholeNumber(1, 255),
    threshold: wholeNumber(1, 255),
    storage: oneOf('inmem', 'inmem_transactional', 'file', 'raft'),
    nodeId: aString,
    url: httpUrl,
  };
}

/** Rules for the options of `createFakeCluster`. */
export function clusterRules(): Rules<FakeClusterOptions> {
  return { ...fakeRules(), nodes: wholeNumber(1, 99), basePort: wholeNumber(1, 65_535), seal: aSeal };
}

const sealMembers = objectOf<FakeSeal>({ type: aString, key: aString });

export const aSeal: Rule = {
  ...sealMembers,
  must: 'a seal such as { type: "transit" }',
  accepts: value => sealMembers.accepts(value) && aString.accepts((value as FakeSeal).type),
};

const anAuditDevice: Rule = {
  ...objectOf<DeclaredAudit>({
    type: aString,
    path: aString,
    description: { must: 'a string', accepts: value => typeof value === 'string' },
    local: aBoolean,
    options: anObject,
  }),
  must: 'an object with "type" and "path"',
  accepts: value =>
    anObject.accepts(value) &&
    ['type', 'path'].every(name => (value as Record<string, unknown>)[name] !== undefined),
};

function fakeRules(): Rules<FakeOptions> {
  return {
    flavor: oneOf(...flavors),
    seed: either({ must: 'a number', accepts: value => Number.isFinite(value) }, aString),
    now: aFunction,
    unsupported: oneOf('throw', 'respond-501'),
    audit: arrayOf(anAuditDevice),
    unsafeAllowApiAudit: aBoolean,
    ui: aBoolean,
    diagnostics: objectOf<Diagnostics>({
      prometheus: aBoolean,
      openMetrics: aBoolean,
      introspection: aBoolean,
      rawStorage: aBoolean,
    }),
    defaultLeaseTtl: aTtl,
    maxLeaseTtl: aTtl,
    disableStandbyReads: aBoolean,
    buggify: aBoolean,
    timing: objectOf(
      Object.fromEntries(Object.keys(defaultTiming).map(name => [name, notNegative])) as Rules<Timing>,
    ),
  };
}
