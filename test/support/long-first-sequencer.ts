import { BaseSequencer, type TestSpecification } from 'vitest/node';

/** Short files that run for long, or wait for real time. */
const long = [
  /\/(?:histories|failure-sequences|session-process|process-exit|heap|slow-link)\.test\.ts$/,
  /\/live\/(?:failover|session-sealed|session-cluster|snapshot-save|node-id)\.test\.ts$/,
  /\/(?:causes|histories|fixed-seeds|more-seeds|failover\/fake|failures|package|one-rule|growth|fidelity|sha256|cluster-run|public-api|last-release)\.slow\.ts$/,
  /\/(?:common-mistakes|rekey-effects)\.contract\.ts$/,
];

/** On real servers, each of these takes a third of the whole run, so it cannot wait for its project's turn. */
const longest = /\/(?:live\/history\.test|(?:cluster-changes|restore)\.contract)\.ts$/;

/** In a clean checkout vitest begins with the largest files, so that one of these would run alone at the end. */
export default class LongFirstSequencer extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const sorted = await super.sort(files);
    const projects = [...new Set(sorted.map(({ project }) => project))];
    const rank = ({ project, moduleId }: TestSpecification): number => {
      if (longest.test(moduleId) && !project.name.includes('fake')) return -1;
      // The files of a project stay together, because they share workers.
      return 2 * projects.indexOf(project) + (long.some(pattern => pattern.test(moduleId)) ? 0 : 1);
    };
    return sorted.sort((one, other) => rank(one) - rank(other));
  }
}
