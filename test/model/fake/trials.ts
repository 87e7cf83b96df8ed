/** How many trials an invariant gets: `VAULT_LIFECYCLE_TRIALS`, or as many as it needs in a run of the unit tests. */
export function trials(usual: number): number {
  const text = process.env['VAULT_LIFECYCLE_TRIALS'] ?? '';
  const wanted = Number(text);
  return text !== '' && Number.isInteger(wanted) && wanted > 0 ? wanted : usual;
}
