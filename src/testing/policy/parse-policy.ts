import {
  decodeInt,
  decodeParameters,
  decodePlain,
  decodeString,
  decodeStrings,
  goTypeOf,
  type HclPlain,
  isObject,
  tokenText,
  valuesOf,
} from '../../hcl/decode-hcl.ts';
import { HclError, type HclItem, type HclObject, type HclValue } from '../../hcl/hcl-tree.ts';
import { parseHcl } from '../../hcl/parse-hcl.ts';
import { pathPattern } from '../../hcl/path-pattern.ts';
import { blockKeys, capabilityNames, legacyCapabilities } from '../../hcl/policy-keywords.ts';
import type { FakeFlavor } from '../wire/flavor.ts';
import { DurationError, parseServerDuration } from '../wire/go-duration.ts';
import { goQuote } from '../wire/go-quote.ts';
import { multiError } from '../wire/server-error.ts';
import { readControlGroup } from './control-group.ts';
import type { Capability, ParameterRules, PathBlock } from './policy.ts';
import { isTemplate } from './templates.ts';

/** A policy that cannot be parsed. The message is the server's, including `failed to parse policy: `. */
export class PolicyError extends Error {
  override readonly name = 'PolicyError';
}

interface Dialect {
  readonly blockKeys: ReadonlySet<string>;
  readonly capabilities: ReadonlySet<string>;
  /** 2.7 adds `path "x": ` to every error in a block. */
  readonly prefixesEveryError: boolean;
  readonly rejectsDuplicates: boolean;
}

const vault: Dialect = {
  blockKeys: new Set(blockKeys['vault-1.21']),
  capabilities: new Set(capabilityNames['vault-1.21']),
  prefixesEveryError: false,
  rejectsDuplicates: true,
};

const dialects: Readonly<Record<FakeFlavor, Dialect>> = {
  'openbao-2.7': {
    blockKeys: new Set(blockKeys['openbao-2.7']),
    capabilities: new Set(capabilityNames['openbao-2.7']),
    prefixesEveryError: true,
    rejectsDuplicates: false,
  },
  'openbao-2.6': {
    blockKeys: new Set(blockKeys['openbao-2.6']),
    capabilities: new Set(capabilityNames['openbao-2.6']),
    prefixesEveryError: false,
    rejectsDuplicates: false,
  },
  'vault-2.0': vault,
  'vault-1.21': vault,
};

const topKeys: ReadonlySet<string> = new Set(['name', 'path']);

/** Parses a policy (HCL 1 or JSON) as this flavor does. Throws {@link PolicyError} with the server's message. */
export function parsePolicyText(text: string, flavor: FakeFlavor): PathBlock[] {
  const dialect = dialects[flavor];
  try {
    const items = parseHcl(text, dialect.rejectsDuplicates);
    const wrongKeys = unknownKeys(items, topKeys);
    if (wrongKeys.length > 0) throw new HclError(multiError(...wrongKeys));
    for (const value of valuesOf(items, 'name')) decodeString('root.name', value);
    const blocks: PathBlock[] = [];
    for (const item of items) {
      const [key, second] = item.keys;
      if (key === undefined || item.value === undefined || tokenText(key).toLowerCase() !== 'path') continue;
      const name = second === undefined ? 'path' : tokenText(second);
      try {
        checkTemplate(name);
        blocks.push(parseBlock(name, item.value, dialect, flavor));
      } catch (error) {
        if (!(error instanceof HclError) || !dialect.prefixesEveryError) throw error;
        throw error instanceof PrefixedError
          ? error
          : new HclError(`path ${goQuote(name)}: ${error.message}`);
      }
    }
    return blocks;
  } catch (error) {
    if (error instanceof RangeError) throw new PolicyError('failed to parse policy: nested too deeply');
    if (!(error instanceof HclError)) throw error;
    throw new PolicyError(`failed to parse policy: ${error.message}`);
  }
}

/** An error that already starts with `path "x": `, in the form that all servers share. */
class PrefixedError extends HclError {}

function unknownKeys(items: readonly HclItem[], known: ReadonlySet<string>): string[] {
  const unknown: string[] = [];
  for (const item of items) {
    const key = item.keys[0] === undefined ? '' : tokenText(item.keys[0]);
    if (!known.has(key)) unknown.push(`invalid key ${goQuote(key)} on line ${item.assignLine}`);
  }
  return unknown;
}

function checkTemplate(name: string): void {
  if (isTemplate(name) === undefined) {
    throw new HclError('failed to validate policy templating: unbalanced templating characters');
  }
}

function parseBlock(name: string, value: HclValue, dialect: Dialect, flavor: FakeFlavor): PathBlock {
  const where = `path ${goQuote(name)}:`;
  if (!isObject(value)) throw new PrefixedError(`${where} cannot check HCL keys of type ${goTypeOf(value)}`);
  const wrongKeys = unknownKeys(value.items, dialect.blockKeys);
  if (wrongKeys.length > 0) {
    throw dialect.prefixesEveryError
      ? new PrefixedError(`${where} ${multiError(...wrongKeys)}`)
      : new HclError(multiError(...wrongKeys.map(text => `${where} ${text}`)));
  }
  return finishBlock(name, where, decodeBlock(where, value), dialect, flavor);
}

interface Decoded {
  policy: string;
  capabilities: string[];
  minWrapping: HclPlain | undefined;
  maxWrapping: HclPlain | undefined;
  allowed: Map<string, HclPlain[]> | undefined;
  denied: Map<string, HclPlain[]> | undefined;
  required: string[];
  paginationLimit: number;
  expiration: string;
  controlGroup: HclValue | undefined;
  keysFilter: string | undefined;
}

function decodeBlock(where: string, block: HclObject): Decoded {
  const { items } = block;
  const last = <T>(name: string, decode: (value: HclValue) => T): T | undefined => {
    let found: T | undefined;
    for (const value of valuesOf(items, name)) found = decode(value);
    return found;
  };
  const parameters = (name: string): Map<string, HclPlain[]> | undefined => {
    const values = valuesOf(items, name);
    if (values.length === 0) return undefined;
    const rules = new Map<string, HclPlain[]>();
    for (const value of values) decodeParameters(`root.${name}`, value, rules);
    return rules;
  };
  try {
    const policy = last('policy', value => decodeString('root.Policy', value)) ?? '';
    const capabilities = valuesOf(items, 'capabilities').flatMap(value =>
      decodeStrings('root.Capabilities', value),
    );
    const minWrapping = last('min_wrapping_ttl', decodePlain);
    const maxWrapping = last('max_wrapping_ttl', decodePlain);
    const allowed = parameters('allowed_parameters');
    const denied = parameters('denied_parameters');
    const required = valuesOf(items, 'required_parameters').flatMap(value =>
      decodeStrings('root.required_parameters', value),
    );
    last('mfa_methods', value => decodeStrings('root.mfa_methods', value));
    last('subscribe_event_types', value => decodeStrings('root.subscribe_event_types', value));
    const controlGroup = last('control_group', value => value);
    return {
      policy,
      capabilities,
      minWrapping,
      maxWrapping,
      allowed,
      denied,
      required,
      paginationLimit: last('pagination_limit', value => decodeInt('root.pagination_limit', value)) ?? 0,
      expiration: last('expiration', value => decodeString('root.expiration', value)) ?? '',
      keysFilter: last('list_scan_response_keys_filter_path', value =>
        decodeString('root.list_scan_response_keys_filter_path', value),
      ),
      controlGroup,
    };
  } catch (error) {
    throw error instanceof HclError ? new HclError(`${where} ${error.message}`) : error;
  }
}

function finishBlock(
  name: string,
  where: string,
  block: Decoded,
  dialect: Dialect,
  flavor: FakeFlavor,
): PathBlock {
  const expiresMs = expiry(where, block.expiration);
  const pattern = pathPattern(name);
  if (pattern === undefined) {
    throw new HclError(`path ${goQuote(name)}: invalid use of wildcards ('+*' is forbidden)`);
  }
  const names = [...block.capabilities];
  if (block.policy !== '') {
    const old = Object.hasOwn(legacyCapabilities, block.policy)
      ? legacyCapabilities[block.policy]
      : undefined;
    if (old === undefined) throw new HclError(`${where} invalid policy ${goQuote(block.policy)}`);
    names.push(...old);
  }
  const capabilities = new Set<Capability>();
  for (const capability of names) {
    if (capability === 'deny') return { ...onlyDeny, name, expiresMs };
    if (!dialect.capabilities.has(capability)) {
      throw new HclError(`${where} invalid capability ${goQuote(capability)}`);
    }
    capabilities.add(capability as Capability);
  }
  const minWrappingSeconds = wrappingTtl('min_wrapping_ttl', block.minWrapping);
  const maxWrappingSeconds = wrappingTtl('max_wrapping_ttl', block.maxWrapping);
  const controlled = readControlGroup(block.controlGroup, where, capabilities, flavor);
  if (minWrappingSeconds !== 0 && maxWrappingSeconds !== 0 && maxWrappingSeconds < minWrappingSeconds) {
    throw new HclError('max_wrapping_ttl cannot be less than min_wrapping_ttl');
  }
  checkKeysFilter(block.keysFilter, capabilities);
  return {
    name,
    expiresMs,
    capabilities,
    minWrappingSeconds,
    maxWrappingSeconds,
    allowedParameters: lowerNames(block.allowed),
    deniedParameters: lowerNames(block.denied),
    requiredParameters: block.required,
    paginationLimit: block.paginationLimit,
    keysFilter: block.keysFilter,
    ...(controlled && { controlled }),
  };
}

/** After `deny`, the rest of the block is ignored. */
const onlyDeny: Omit<PathBlock, 'name' | 'expiresMs'> = {
  capabilities: new Set<Capability>(['deny']),
  minWrappingSeconds: 0,
  maxWrappingSeconds: 0,
  allowedParameters: undefined,
  deniedParameters: undefined,
  requiredParameters: [],
  paginationLimit: 0,
};

function lowerNames(rules: Map<string, HclPlain[]> | undefined): ParameterRules | undefined {
  return rules && new Map([...rules].map(([name, values]) => [name.toLowerCase(), values]));
}

function expiry(where: string, text: string): number | undefined {
  if (text === '') return undefined;
  const ms = /^\d+$/.test(text) ? Number(text) * 1000 : Date.parse(text);
  if (Number.isNaN(ms) || (!/^\d+$/.test(text) && !/^\d{4}-\d\d-\d\d/.test(text))) {
    throw new HclError(`${where} invalid expiration time: could not parse string as date and time`);
  }
  return ms;
}

function wrappingTtl(key: string, value: HclPlain | undefined): number {
  if (value === undefined) return 0;
  if (typeof value === 'object' && 'number' in value && typeof value.number === 'number') {
    return Math.trunc(value.number);
  }
  if (typeof value !== 'string') {
    throw new HclError(`error parsing ${key}: could not parse duration from input`);
  }
  try {
    return parseServerDuration(value);
  } catch (error) {
    if (!(error instanceof DurationError)) throw error;
    throw new HclError(`error parsing ${key}: ${error.message}`);
  }
}

function checkKeysFilter(template: string | undefined, capabilities: ReadonlySet<Capability>): void {
  if (template === undefined) return;
  const key = 'list_scan_response_keys_filter_path';
  if (!capabilities.has('list')) {
    throw new HclError(`${key} needs to be used on a path with the list capability`);
  }
  if (template.lastIndexOf('{{') > template.lastIndexOf('}}')) {
    throw new HclError(
      `unable to compile template for ${key}: unable to parse template: template: template:1: unclosed action`,
    );
  }
  if (!/\{\{[^}]*\.key\b/.test(template)) {
    throw new HclError(`${key} resulted in same path for two different keys`);
  }
}
