/** Warnings that the server adds to those of the endpoint, about unknown and replaced parameters. */
export function frameWarnings(ignored: readonly string[], replaced: readonly string[]): string[] {
  const warnings: string[] = [];
  if (ignored.length > 0)
    warnings.push(`Endpoint ignored these unrecognized parameters: [${ignored.join(' ')}]`);
  if (replaced.length > 0) {
    warnings.push(
      `Endpoint replaced the value of these parameters with the values captured from the endpoint's path: [${replaced.join(' ')}]`,
    );
  }
  return warnings;
}

export function isFrameWarning(warning: string): boolean {
  return warning.startsWith('Endpoint ');
}
