import type { FieldType } from '../../endpoint/fields.ts';
import type { Facts } from '../../wire/flavor.ts';
import type { HelpPath } from './help-types.ts';

/** The help text of one path, in the servers' layout. */
export function patternText(path: string, about: HelpPath, facts: Facts): string {
  const names = Object.keys(about.fields).sort();
  const parameters = names.map(
    name =>
      `${indented(4, name)} (${typeText(about.fields[name] as FieldType)})\n\n${indented(8, fieldText(name, about))}\n`,
  );
  const section = parameters.length > 0 ? `## PARAMETERS\n\n${parameters.join('\n')}` : '';
  const head = `Request:        ${path}\nMatching Route: ${about.pattern}\n\n${synopsis(about)}\n\n`;
  return `${head}${section}\n## DESCRIPTION\n\n${purpose(facts)}`;
}

/** The help text of a mount: all its paths. */
export function routeText(paths: readonly HelpPath[], facts: Facts): string {
  const list = paths.map(each => `${indented(4, each.pattern)}\n${indented(8, synopsis(each))}`).join('\n\n');
  return `## DESCRIPTION\n\n${purpose(facts)}\n\n## PATHS\n\nWhat the fake answers of this mount. Ask for the help of a path that fits for more.\n\n${list}`;
}

const verbs: Readonly<Record<string, string>> = {
  GET: 'read',
  LIST: 'listed',
  SCAN: 'scanned',
  POST: 'written',
  PATCH: 'patched',
  DELETE: 'deleted',
};

/** The operations of a path. */
export function synopsis({ operations }: HelpPath): string {
  const words = Object.keys(verbs)
    .filter(method => operations.has(method))
    .map(method => verbs[method] as string);
  if (words.length === 0) return '<no synopsis>';
  const last = words.pop() as string;
  return `Can be ${words.length === 0 ? last : `${words.join(', ')} and ${last}`}.`;
}

export function fieldText(name: string, { segments }: HelpPath): string {
  return segments.some(segment => segment === `{${name}}` || segment === `{+${name}}`)
    ? 'A part of the path.'
    : 'A parameter of the request.';
}

function purpose({ product }: Facts): string {
  return `What this is for stands in the documentation of ${product}.`;
}

function typeText(type: FieldType): string {
  switch (type) {
    case 'duration':
    case 'signed-duration':
      return 'duration (sec)';
    case 'strings':
    case 'comma-strings':
    case 'comma-ints':
    case 'slice':
    case 'any':
      return 'slice';
    case 'kv-pairs':
      return 'keypair';
    case 'lower-string':
      return 'lowercase string';
    case 'name':
      return 'name string';
    default:
      return type;
  }
}

function indented(by: number, text: string): string {
  return ' '.repeat(by) + text;
}
