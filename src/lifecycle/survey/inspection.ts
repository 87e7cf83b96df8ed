import type { PolicyBlock } from '../../policy/read-policy.ts';
import type { AuditLimits, AuditOptions } from './finding.ts';
import type { Seen, SeenList } from './seen.ts';
import type { NodeSettings, SurveyedConfig } from './types/node.ts';
import type { ClusterSettings, NamespaceSettings } from './types/settings.ts';
import type { ClusterSurvey, SurveyedNode } from './types/survey.ts';
import type { Failure, Verdict } from './verdict.ts';

export interface Audit {
  readonly survey: ClusterSurvey;
  readonly options: AuditOptions;
  readonly limits: Required<AuditLimits>;
  readonly verdict: Verdict;
  /** All checks of one audit share this, because a dozen of them evaluate the same policies. */
  readonly cache: {
    /** By the text of the policy. */
    readonly blocks: Map<string, readonly PolicyBlock[]>;
    /** By the namespace and the names of the policies. `null` means that they are too complex to tell. */
    readonly privileges: Map<string, string | null | undefined>;
  };
}

/**
 * A check's view of the cluster as a whole. The accessors record a gap for each value that the survey lacks,
 * so a check cannot pass on missing data.
 */
export class Inspection {
  readonly survey: Omit<ClusterSurvey, 'nodes' | 'settings'>;
  readonly options: AuditOptions;
  readonly limits: Audit['limits'];
  readonly #audit: Audit;

  constructor(audit: Audit) {
    this.survey = audit.survey;
    this.options = audit.options;
    this.limits = audit.limits;
    this.#audit = audit;
  }

  fail(evidence: string, failure: Failure = {}): void {
    this.#audit.verdict.failures.push({ evidence, ...failure });
  }

  unknown(reason: string, node?: SurveyedNode): void {
    this.#audit.verdict.gaps.push(`not seen: ${node === undefined ? '' : `${nameOf(node)}: `}${reason}`);
  }

  manual(task: string): void {
    this.#audit.verdict.tasks.push(task);
  }

  caveat(text: string): void {
    this.#audit.verdict.caveats.push(text);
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

  get settings(): Omit<ClusterSettings, keyof NamespaceSettings | 'namespaces'> | undefined {
    return this.see(this.#audit.survey.settings);
  }

  get leader(): SurveyedNode | undefined {
    const leader = this.surveyedNodes.find(({ state }) => state === 'active');
    if (leader === undefined) this.unknown('no node of the client is active');
    return leader;
  }

  /**
   * The surveyed nodes, which may not be all members of the cluster. They can prove that something exists,
   * but never that something holds for every node.
   */
  get surveyedNodes(): readonly SurveyedNode[] {
    return this.#audit.survey.nodes;
  }

  /** Returns the number of days from `time` to the survey. It is negative for a time after the survey. */
  daysSince(time: string | Date): number {
    return (Date.parse(this.survey.at) - new Date(time).getTime()) / 86_400_000;
  }
}

/** The view of a check that needs every node. */
export class NodesInspection extends Inspection {
  readonly nodes: readonly SurveyedNode[] = this.surveyedNodes;

  /** Yields one value from each node, with the node's name, and records a gap for each node that lacks it. */
  *ofNodes<Value>(
    part: (node: SurveyedNode) => Seen<Value>,
  ): Iterable<[name: string, value: Value, node: SurveyedNode]> {
    for (const node of this.nodes) {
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
}

type Namespace = readonly [path: string, settings: NamespaceSettings];

/** The view of a check that needs every namespace. The check runs once per namespace. */
export class NamespaceInspection extends Inspection {
  /** The path of the namespace, such as `shop/`. It is empty for the root namespace. */
  readonly namespace: string;
  readonly here: NamespaceSettings;
  readonly cache: Audit['cache'];
  readonly #audit: Audit;
  readonly #all: readonly Namespace[];

  constructor(audit: Audit, [path, settings]: Namespace, all: readonly Namespace[]) {
    super(audit);
    this.namespace = path;
    this.here = settings;
    this.cache = audit.cache;
    this.#audit = audit;
    this.#all = all;
  }

  override fail(evidence: string, failure: Failure = {}): void {
    const { namespace } = this;
    super.fail(namespace ? `namespace ${namespace}: ${evidence}` : evidence, { ...failure, namespace });
  }

  /**
   * Returns the namespaces that a policy of this one can apply to: itself and its descendants, with relative
   * paths.
   */
  subtree(): readonly Namespace[] {
    return this.#all
      .filter(([path]) => path.startsWith(this.namespace))
      .map(([path, settings]) => [path.slice(this.namespace.length), settings]);
  }

  /** Returns this check's view of a namespace from `subtree()`. */
  descendant([path, settings]: Namespace): NamespaceInspection {
    return new NamespaceInspection(this.#audit, [this.namespace + path, settings], this.#all);
  }
}

export function nameOf(node: SurveyedNode): string {
  return node.id ?? node.address;
}
