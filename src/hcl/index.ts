/** Parses HCL 1 and the paths of policies as the servers do. It must not depend on Node or the network. */
export {
  decodeInt,
  decodeParameters,
  decodeString,
  decodeStrings,
  type HclPlain,
  isObject,
  keyOf,
  tokenText,
  valuesOf,
} from './decode-hcl.ts';
export { hclString } from './hcl-string.ts';
export { HclError, type HclItem, type HclValue } from './hcl-tree.ts';
export { parseHcl } from './parse-hcl.ts';
export { hasLowerPriority, matches, pathPattern, type Wildcards, wildcardsOf } from './path-pattern.ts';
