import { goQuote } from '../wire/go-quote.ts';

const maxNames = 64;
const maxNameLength = 128;
const maxValueLength = 512;

/** The server's errors for the `custom_metadata` of a secret or an alias. */
export function customMetadataProblems(texts: Readonly<Record<string, string>>): string[] {
  return problemsOf(texts).map(problem => `custom_metadata validation failed: ${problem}`);
}

function problemsOf(texts: Readonly<Record<string, string>>): string[] {
  const entries = Object.entries(texts);
  if (entries.length > maxNames) {
    return [`payload must contain at most ${maxNames} keys, provided ${entries.length}`];
  }
  const problems: string[] = [];
  for (const [name, value] of entries) {
    const shown = goQuote(name);
    const nameLength = new TextEncoder().encode(name).length;
    const valueLength = new TextEncoder().encode(value).length;
    if (nameLength === 0 || nameLength > maxNameLength) {
      problems.push(`length of key ${shown} is ${nameLength} but must be 0 < len(key) <= ${maxNameLength}`);
    }
    if (valueLength === 0 || valueLength > maxValueLength) {
      problems.push(
        `length of value for key ${shown} is ${valueLength} but must be 0 < len(value) <= ${maxValueLength}`,
      );
    }
    if (!isPrintable(name)) problems.push(`key ${shown} (${name}) contains unprintable characters`);
    if (!isPrintable(value)) problems.push(`value for key ${shown} contains unprintable characters`);
  }
  return problems;
}

function isPrintable(text: string): boolean {
  return /^[\p{L}\p{M}\p{N}\p{P}\p{S} ]*$/u.test(text);
}
