import type { AuditLimits, AuditOptions, Finding, FindingSeverity } from './finding.ts';
import type { NodeSettings } from './node-settings.ts';
import type { Seen, SeenList } from './seen.ts';
import type { ClusterSurvey, SurveyedNode } from './survey.ts';
import type { ClusterSettings } from './survey-settings.ts';
import type { SurveyedConfig } from './surveyed-config.ts';

export interface Check {
  readonly id: string;
  readonly severity: FindingSeverity;
  readonly title: string;
  /** What a person must do about a failure that has no command. */
  readonly advice?: string;
  run(it: Inspection): void;
}

/** The arguments for `bao` or `vault`. A list inside stands for the output of another such command. */
export type Command = readonly (string | Command)[];

interface Failure {
  readonly severity?: FindingSeverity | undefined;
  /** What fixes it. */
  readonly command?: Command | undefined;
}

export const severities: readonly FindingSeverity[] = ['critical', 'high', 'medium', 'low', 'info'];

/** One check at work. It gets values only through methods that note what is missing, so that it cannot pass unseen. */
export class Inspection {
  readonly survey: ClusterSurvey;
  readonly options: AuditOptions;
  readonly limits: AuditLimits;
  readonly #failures: (Failure & { readonly evidence: string })[] = [];
  readonly #gaps: string[] = [];
  #isManual = false;

  constructor(survey: ClusterSurvey, options: AuditOptions, limits: AuditLimits) {
    this.survey = survey;
    this.options = options;
    this.limits = limits;
  }

  fail(evidence: string, failure: Failure = {}): void {
    this.#failures.push({ evidence, ...failure });
  }

  unknown(reason: string, node?: SurveyedNode): void {
    this.#gaps.push(`not seen: ${node === undefined ? '' : `${nameOf(node)}: `}${reason}`);
  }

  manual(task: string): void {
    this.#isManual = true;
    this.#gaps.push(task);
  }

  see<Value>(seen: Seen<Value> | undefined, node?: SurveyedNode): Value | undefined {
    if (seen?.unseen !== undefined) this.unknown(seen.unseen.reason, node);
    return seen?.value;
  }

  *each<Value>(
    list: SeenList<Value> | undefined,
    node?: SurveyedNode,
  ): Iterable<[path: string, value: Value]> {
    for (const entry of list ?? []) {
      const value = this.see(entry, node);
      if (value !== undefined) yield [entry.path, value];
    }
  }

  get settings(): ClusterSettings | undefined {
    return this.see(this.survey.settings);
  }

  /** One part of every node where it was seen, with the node's name. */
  *ofNodes<Value>(
    part: (node: SurveyedNode) => Seen<Value>,
  ): Iterable<[name: string, value: Value, node: SurveyedNode]> {
    for (const node of this.survey.nodes) {
      const value = this.see(part(node), node);
      if (value !== undefined) yield [nameOf(node), value, node];
    }
  }

  ofNodeSettings<Value>(
    part: (settings: NodeSettings) => Seen<Value>,
  ): Iterable<[string, Value, SurveyedNode]> {
    return this.ofNodes(({ settings }) => (settings.unseen === undefined ? part(settings.value) : settings));
  }

  configs(): Iterable<[string, SurveyedConfig, SurveyedNode]> {
    return this.ofNodeSettings(({ config }) => config);
  }

  /** Days from a time to the survey. Negative for the future. */
  daysSince(time: string | Date): number {
    return (Date.parse(this.survey.at) - new Date(time).getTime()) / 86_400_000;
  }

  conclude({ id, title, severity, advice }: Check): Omit<Finding, 'ignored'> {
    const failures = this.#failures;
    const cli = this.survey.product === 'vault' ? 'vault' : 'bao';
    const commands = failures.flatMap(({ command }) => (command ? shellLine(cli, command) : []));
    const unproven = this.#isManual ? 'manual' : this.#gaps.length > 0 ? 'unknown' : 'pass';
    return {
      id,
      title,
      docs: `@org/vault-lifecycle/docs/findings.md#${id.toLowerCase()}`,
      severity:
        severities.find(level => failures.some(one => (one.severity ?? severity) === level)) ?? severity,
      result: failures.length > 0 ? 'fail' : unproven,
      evidence: lines([...failures.map(({ evidence }) => evidence), ...this.#gaps]),
      fix:
        failures.length > 0 ? lines([...(advice ? [`# ${advice}`] : []), ...commands]).join('\n') : undefined,
    };
  }
}

export function nameOf(node: SurveyedNode): string {
  return node.id ?? node.address;
}

/** Names come from the server's users, and end up in terminals. */
export function lines(texts: readonly string[]): readonly string[] {
  const spell = (character: string): string => `\\u{${character.codePointAt(0)?.toString(16)}}`;
  return [...new Set(texts)].map(text => text.replace(/[\p{Cc}\p{Cf}\u2028\u2029]/gu, spell));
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
