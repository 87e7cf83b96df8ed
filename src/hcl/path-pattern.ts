/** The path of a policy block, split into its parts. */
export interface PathPattern {
  /** As in the policy, without the leading `/`. Rules with the same text are merged. */
  readonly text: string;
  /** The path, without the `*` of a simple prefix. */
  readonly path: string;
  readonly isPrefix: boolean;
  readonly hasSegmentWildcards: boolean;
}

/** Parses a policy path. `undefined` for `+*`, which no server accepts. */
export function pathPattern(name: string): PathPattern | undefined {
  const text = name.startsWith('/') ? name.slice(1) : name;
  if (text.includes('+*')) return undefined;
  const hasSegmentWildcards = text === '+' || text.includes('/+') || text.startsWith('+/');
  const isPrefix = !hasSegmentWildcards && text.endsWith('*');
  return { text, path: isPrefix ? text.slice(0, -1) : text, isPrefix, hasSegmentWildcards };
}

/** The properties that determine whether a pattern matches, and which of two patterns takes precedence. */
export interface Wildcards {
  readonly segments: readonly string[];
  readonly isPrefix: boolean;
  readonly firstWildcard: number;
  readonly wildcards: number;
  /** Without the `*` at its end. */
  readonly path: string;
}

export function wildcardsOf(text: string): Wildcards {
  const isPrefix = text.endsWith('*');
  const path = isPrefix ? text.slice(0, -1) : text;
  const segments = path.split('/');
  const firstWildcard = pathPattern(text)?.hasSegmentWildcards ? path.indexOf('+') : path.length;
  return { segments, isPrefix, firstWildcard, wildcards: segments.filter(part => part === '+').length, path };
}

export function matches({ segments, isPrefix }: Wildcards, parts: readonly string[]): boolean {
  if (parts.length < segments.length) return false;
  if (!isPrefix && parts.length !== segments.length) return false;
  const last = segments.length - 1;
  return segments.every((segment, index) => {
    const part = parts[index] ?? '';
    if (segment === '+' || segment === part) return true;
    return isPrefix && index === last && part.startsWith(segment);
  });
}

/** Whether `b` takes precedence over `a`. */
export function hasLowerPriority(a: Wildcards, b: Wildcards): boolean {
  if (a.firstWildcard !== b.firstWildcard) return a.firstWildcard < b.firstWildcard;
  if (a.isPrefix !== b.isPrefix) return a.isPrefix;
  if (a.wildcards !== b.wildcards) return a.wildcards > b.wildcards;
  if (a.path.length !== b.path.length) return a.path.length < b.path.length;
  return a.path < b.path;
}
