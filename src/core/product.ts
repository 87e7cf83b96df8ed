/**
 * Tells the product from the answer of `sys/health`. OpenBao began at version 2. Vault 2 has the field `enterprise`, and
 * no OpenBao does. A listener of Vault can hide the version.
 */
export function productOf(health: {
  readonly version?: string | undefined;
  readonly enterprise?: boolean | undefined;
}): 'openbao' | 'vault' {
  return Number.parseInt(health.version ?? '', 10) >= 2 && health.enterprise === undefined
    ? 'openbao'
    : 'vault';
}
