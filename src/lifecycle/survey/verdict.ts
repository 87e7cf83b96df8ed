import type { Finding, FindingSeverity } from './finding.ts';

/** The arguments of a `bao` or `vault` command. A nested array is a command substitution. */
export type Command = readonly (string | Command)[];

export interface Failure {
  readonly severity?: FindingSeverity | undefined;
  /** What an operator must do about this failure, in addition to the advice of its check. */
  readonly advice?: string | undefined;
  /** The command that fixes the failure. It must never loosen an existing setting. */
  readonly command?: Command | undefined;
  /** A precondition that an operator must verify. If it is set, the command is printed as a comment. */
  readonly onlyIf?: string | undefined;
  readonly namespace?: string | undefined;
  /**
   * In a check of availability, the step of a recovery plan. Default: the evidence and the check's advice. It is `false`
   * for a state that can be normal, as after an election, or that another step covers.
   */
  readonly step?: string | false | undefined;
  /** The ID or address of a node. The plan omits the step if its action comes first because that node does not serve. */
  readonly node?: string | undefined;
}

export const severities: readonly FindingSeverity[] = ['critical', 'high', 'medium', 'low', 'info'];

/** Collects the failures, gaps and manual tasks of one check. The check passes only if there are none. */
export class Verdict {
  readonly failures: (Failure & { readonly evidence: string })[] = [];
  readonly gaps: string[] = [];
  readonly tasks: string[] = [];
  /** What a pass does not prove. Other results omit it. */
  readonly caveats: string[] = [];

  toFinding(
    {
      id,
      title,
      severity,
      advice,
    }: Pick<Finding, 'id' | 'title' | 'severity'> & { readonly advice?: string },
    cli: 'bao' | 'vault',
  ): Omit<Finding, 'ignored'> {
    const { failures, gaps, tasks, caveats } = this;
    const problems = [...failures.map(({ evidence }) => evidence), ...tasks, ...gaps];
    const unproven = tasks.length > 0 ? 'manual' : gaps.length > 0 ? 'unknown' : 'pass';
    const comments = [advice, ...failures.map(one => one.advice)].flatMap(text => (text ? `# ${text}` : []));
    const fix = [...comments, ...failures.flatMap(one => fixLine(cli, one) ?? [])];
    return {
      id,
      title,
      docs: `@org/vault-lifecycle/docs/findings.md#${id.toLowerCase()}`,
      severity:
        severities.find(level => failures.some(one => (one.severity ?? severity) === level)) ?? severity,
      result: failures.length > 0 ? 'fail' : unproven,
      evidence: printableLines(problems.length > 0 ? problems : caveats),
      fix: failures.length > 0 ? printableLines(fix).join('\n') : undefined,
    };
  }
}

/** Returns an unused name, so that a fix that creates something does not overwrite anything. */
export function unusedName(wanted: string, taken: readonly string[]): string {
  let name = wanted;
  for (let number = 2; taken.some(one => one.toLowerCase() === name); number++) name = `${wanted}-${number}`;
  return name;
}

function fixLine(cli: string, { command, onlyIf, namespace }: Failure): string | undefined {
  if (command === undefined) return undefined;
  const line = shellLine(
    namespace ? `${cli.toUpperCase()}_NAMESPACE=${shellWord(namespace)} ${cli}` : cli,
    command,
  );
  return onlyIf === undefined ? line : `# Only if ${onlyIf}: ${line}`;
}

/** Removes duplicates and escapes control characters. */
export function printableLines(texts: readonly string[]): readonly string[] {
  return [...new Set(texts)].map(printable);
}

/** Escapes control characters, because names chosen by the server's users end up in terminals. */
export function printable(text: string): string {
  const escapeCharacter = (character: string): string => `\\u{${character.codePointAt(0)?.toString(16)}}`;
  return text.replace(/[\p{Cc}\p{Cf}\u2028\u2029]/gu, escapeCharacter);
}

function shellLine(cli: string, command: Command): string {
  const words = command.map(word =>
    typeof word === 'string' ? shellWord(word) : `"$(${shellLine(cli, word)})"`,
  );
  return [cli, ...words].join(' ');
}

function shellWord(word: string): string {
  return /^[\w./-][\w./:=,-]*$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`;
}
