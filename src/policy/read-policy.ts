import { InvalidInputError } from '../core/errors.ts';
import { rejectKeyMaterial } from '../core/key-material.ts';
import {
  decodeParameters,
  decodeString,
  decodeStrings,
  HclError,
  type HclItem,
  type HclPlain,
  isObject,
  keyOf,
  parseHcl,
  pathPattern,
  valuesOf,
} from '../hcl/index.ts';
import { blockKeys, capabilityNames, legacyCapabilities } from '../hcl/policy-keywords.ts';
import { checkExpandedSize, checkPolicySize, maxPathLength } from './size-limit.ts';
import { lastValue, parameters } from './validation/values.ts';

/** One `path` block of a policy. */
export interface PolicyBlock {
  /** Without a leading `/`, which servers ignore. */
  readonly path: string;
  /** Includes the capabilities that the legacy syntax `policy = "read"` implies. */
  readonly capabilities: readonly string[];
  /** The line number, starting at 1. It is 0 in a JSON policy. */
  readonly line: number;
  /** Everything between its braces. */
  readonly items: readonly HclItem[];
  readonly allowedParameters?: ParameterRules | undefined;
  readonly deniedParameters?: ParameterRules | undefined;
}

/** The part of a block that a lint rule may depend on, so that equal blocks can share their findings. */
export type BlockAccess = Pick<PolicyBlock, 'path' | 'capabilities'>;

/** The listed values for each parameter, keyed by its lower-case name. An empty list stands for any value. */
type ParameterRules = Readonly<Record<string, readonly unknown[]>>;

export interface ParsedPolicy {
  /** Everything at the top level. */
  readonly items: readonly HclItem[];
  readonly blocks: readonly PolicyBlock[];
  /** The error for the first key that a block repeats. Only Vault rejects that. */
  readonly duplicate?: HclError;
}

/**
 * Returns the `path` blocks of a policy in HCL or JSON.
 *
 * @throws {@link InvalidInputError} for an oversized text, a syntax error, and a key or capability that
 *   neither product knows.
 */
export function readPolicy(text: string): readonly PolicyBlock[] {
  return parsePolicy(text).blocks;
}

/** Like {@link readPolicy}, with the rest of what servers validate. */
export function parsePolicy(text: string): ParsedPolicy {
  if (typeof text !== 'string') throw new InvalidInputError('policy', 'must be a string of HCL or JSON');
  checkPolicySize(text);
  try {
    const parsed = parseItems(text.replace(/^\uFEFF/, ''));
    checkExpandedSize(parsed.items);
    checkKeys(parsed.items, ['path', 'name']);
    return { ...parsed, blocks: parsed.items.filter(item => keyOf(item, 0) === 'path').map(readBlock) };
  } catch (error) {
    if (error instanceof RangeError) throw new InvalidInputError('policy', 'is nested too deeply');
    if (error instanceof InvalidInputError) throw error;
    // The parser's message quotes the text.
    if (!/\bpath\b/.test(text)) rejectKeyMaterial('policy', text, 'pass the text of a policy');
    throw error instanceof HclError ? new InvalidInputError('policy', error.message) : error;
  }
}

function parseItems(text: string): Omit<ParsedPolicy, 'blocks'> {
  try {
    return { items: parseHcl(text, true) };
  } catch (error) {
    if (!(error instanceof HclError)) throw error;
    // Any error other than a duplicate key is thrown again here.
    return { items: parseHcl(text, false), duplicate: error };
  }
}

function readBlock(item: HclItem): PolicyBlock {
  const pattern = pathPattern(keyOf(item, 1));
  if (pattern === undefined) throw syntaxError(item, '"+*" is not allowed in a path; write "+/*" or "*"');
  if (pattern.text.length > maxPathLength)
    throw syntaxError(item, `the path has over ${maxPathLength} characters; shorten it`);
  if (/\{\{|\}\}/.test(pattern.text.replace(/\{\{[^{}]*\}\}/g, '')))
    throw syntaxError(item, 'the braces of a template do not match; write {{…}}');
  if (item.keys.length < 2 || !isObject(item.value))
    throw syntaxError(item, 'write path "…" { capabilities = […] }');
  const { items } = item.value;
  checkKeys(items, Object.values(blockKeys).flat());
  const capabilities = valuesOf(items, 'capabilities').flatMap(value => decodeStrings('capabilities', value));
  const old = valuesOf(items, 'policy')
    .map(value => decodeString('policy', value))
    .at(-1);
  if (old) {
    checkWord(item, 'policy', old, Object.keys(legacyCapabilities));
    capabilities.push(...(legacyCapabilities[old] ?? []));
  }
  for (const name of capabilities) checkWord(item, 'capability', name, Object.values(capabilityNames).flat());
  return {
    path: pattern.text,
    capabilities,
    line: lineOf(item),
    items,
    allowedParameters: readParameters(items, 'allowed_parameters'),
    deniedParameters: lastValue(items, 'denied_parameters', parameters)
      ? readParameters(items, 'denied_parameters')
      : undefined,
  };
}

function readParameters(items: readonly HclItem[], key: string): ParameterRules | undefined {
  const rules = new Map<string, HclPlain[]>();
  for (const value of valuesOf(items, key)) decodeParameters(key, value, rules);
  if (rules.size === 0) return undefined;
  return Object.fromEntries([...rules].map(([name, values]) => [name.toLowerCase(), values]));
}

function checkKeys(items: readonly HclItem[], known: readonly string[]): void {
  for (const item of items) checkWord(item, 'key', keyOf(item, 0), known);
}

function checkWord(item: HclItem, kind: string, word: string, known: readonly string[]): void {
  if (known.includes(word)) return;
  throw syntaxError(
    item,
    `unknown ${kind} ${JSON.stringify(word)}; use one of ${[...new Set(known)].join(', ')}`,
  );
}

function lineOf({ keys }: HclItem): number {
  return keys[0]?.position.line ?? 0;
}

function syntaxError(item: HclItem, problem: string): HclError {
  return new HclError(lineOf(item) > 0 ? `line ${lineOf(item)}: ${problem}` : problem);
}
