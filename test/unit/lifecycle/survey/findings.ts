import type { Finding } from '../../../../src/lifecycle/survey/index.ts';

export function finding(findings: readonly Finding[], id: string): Finding {
  const found = findings.find(one => one.id === id);
  if (found === undefined) throw new Error(`there is no finding ${id}`);
  return found;
}

/** The ids of the critical and high failures, without those about the machine that runs the tests. */
export function serious(findings: readonly Finding[]): string[] {
  return findings
    .filter(
      ({ id, result, severity }) =>
        result === 'fail' && /critical|high/.test(severity) && !id.startsWith('HST'),
    )
    .map(({ id }) => id)
    .sort();
}

/** The IDs of the checks that report more problems than before. */
export function worsened(before: readonly Finding[], after: readonly Finding[]): string[] {
  // Test servers advertise loopback addresses, and how many depends on their storage.
  const isLoopback = ({ id, severity }: Finding): boolean => id === 'TLS-4' && severity === 'low';
  const count = (one: Finding): number =>
    one.result === 'fail' && !isLoopback(one)
      ? one.evidence.filter(line => !line.startsWith('not seen')).length
      : 0;
  return after
    .filter(one => count(one) > count(finding(before, one.id)))
    .map(({ id }) => id)
    .sort();
}
