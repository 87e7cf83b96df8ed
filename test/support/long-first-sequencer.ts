import { BaseSequencer, type TestSpecification } from 'vitest/node';

/** Short files that run for long, or wait for real time. */
const long = [
  /\/(?:history|histories|failure-sequences|snapshots\/auto-unseal|failing-observers)\.test\.ts$/,
  /\/(?:causes|histories|fixed-seeds|more-seeds|failover\/fake|failures|package|one-rule|growth|fidelity|sha256|cluster-run)\.slow\.ts$/,
  /\/common-mistakes\.contract\.ts$/,
];

/** In a clean checkout vitest begins with the largest files, so that one of these would run alone at the end. */
export default class LongFirstSequencer extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const sorted = await super.sort(files);
    const projects = [...new Set(sorted.map(({ project }) => project))];
    // The files of a project stay together, because they share workers.
    const rank = ({ project, moduleId }: TestSpecification): number =>
      2 * projects.indexOf(project) + (long.some(pattern => pattern.test(moduleId)) ? 0 : 1);
    return sorted.sort((one, other) => rank(one) - rank(other));
  }
}
