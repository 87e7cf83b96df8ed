/** The number of trials of a property: `VAULT_LIFECYCLE_TRIALS`, or else the given default. */
export function trials(usual: number): number {
  const text = process.env['VAULT_LIFECYCLE_TRIALS'] ?? '';
  const wanted = Number(text);
  return text !== '' && Number.isInteger(wanted) && wanted > 0 ? wanted : usual;
}
