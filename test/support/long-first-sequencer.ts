import { createHash } from 'node:crypto';
import { relative } from 'node:path';
import { BaseSequencer, type TestSpecification } from 'vitest/node';

/** Short files that run for long, or wait for real time. */
const long = [
  /\/(?:histories|failure-sequences|session-process|process-exit|heap|slow-link)\.test\.ts$/,
  /\/live\/(?:failover|session-sealed|session-cluster|snapshot-save|node-id)\.test\.ts$/,
  /\/long\/(?:damaged|failover|restore-with-restart|findings-leases|ceremonies|helm-charts)\.test\.ts$/,
  /\/(?:causes|histories|fixed-seeds|more-seeds|failover\/fake|failures|package|valid-credentials|growth|fidelity|sha256|cluster-run|public-api|last-release)\.slow\.ts$/,
  /\/(?:common-mistakes|rekey-effects)\.contract\.ts$/,
];

/** On real servers, each of these takes a third of the whole run, so it cannot wait for its project's turn. */
const longest = /\/(?:live\/history\.test|(?:cluster-changes|restore)\.contract)\.ts$/;

/** In a clean checkout vitest begins with the largest files, so that one of these would run alone at the end. */
export default class LongFirstSequencer extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    // Vitest drops this option if the configuration has a sequencer.
    if (process.argv.some(arg => /^--sequence\.shuffle(?:\.files)?(?:=true)?$/.test(arg)))
      return this.#shuffle(files);
    const sorted = await super.sort(files);
    const projects = [...new Set(sorted.map(({ project }) => project))];
    const rank = ({ project, moduleId }: TestSpecification): number => {
      if (longest.test(moduleId) && !project.name.includes('fake')) return -1;
      // The files of a project stay together, because they share workers.
      return 2 * projects.indexOf(project) + (long.some(pattern => pattern.test(moduleId)) ? 0 : 1);
    };
    return sorted.sort((one, other) => rank(one) - rank(other));
  }

  /** The order depends only on the seed and the paths, so it is the same in every checkout. */
  #shuffle(files: TestSpecification[]): TestSpecification[] {
    const { root, sequence } = this.ctx.config;
    const seed = sequence.seed ?? Date.now();
    this.ctx.logger.log(`The files are shuffled with --sequence.seed=${seed}`);
    const keyOf = ({ project, moduleId }: TestSpecification): string =>
      `${project.name} ${createHash('sha256')
        .update(`${seed} ${relative(root, moduleId)}`)
        .digest('hex')}`;
    return [...files].sort((one, other) => (keyOf(one) < keyOf(other) ? -1 : 1));
  }
}
