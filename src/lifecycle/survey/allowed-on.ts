import type { PolicyBlock } from '../../policy/read-policy.ts';

/** The capabilities that rules give on a path. As on a server, only the most specific pattern that matches counts. */
export function allowedOn(rules: readonly PolicyBlock[], path: string): readonly string[] {
  const [best] = rules
    .map(rule => rule.path)
    .filter(pattern => matches(pattern, path))
    .sort(mostSpecificFirst);
  const capabilities = rules.flatMap(rule => (rule.path === best ? rule.capabilities : []));
  return capabilities.includes('deny') ? [] : capabilities;
}

function matches(pattern: string, path: string): boolean {
  const isPrefix = pattern.endsWith('*');
  const wanted = pattern.replace(/^\/|\*$/g, '').split('/');
  const given = path.split('/');
  if (isPrefix ? given.length < wanted.length : given.length !== wanted.length) return false;
  return wanted.every(
    (part, index) =>
      part === '+' ||
      (isPrefix && index === wanted.length - 1 ? given[index]?.startsWith(part) : given[index] === part),
  );
}

function mostSpecificFirst(a: string, b: string): number {
  const by = (measure: (pattern: string) => number): number => measure(b) - measure(a);
  return (
    by(pattern => `${pattern}/+`.search(/[+*]/)) ||
    by(pattern => (pattern.endsWith('*') ? 0 : 1)) ||
    by(pattern => -pattern.split('+').length) ||
    by(pattern => pattern.length) ||
    (a < b ? 1 : -1)
  );
}
