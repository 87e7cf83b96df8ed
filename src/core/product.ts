/**
 * Identifies the product from the response of `sys/health`. OpenBao's versions begin at 2. Vault 2 sends the
 * field `enterprise`, which OpenBao never does. A Vault listener can be configured to hide the version.
 */
export function productOf(health: {
  readonly version?: string | undefined;
  readonly enterprise?: boolean | undefined;
}): 'openbao' | 'vault' {
  return Number.parseInt(health.version ?? '', 10) >= 2 && health.enterprise === undefined
    ? 'openbao'
    : 'vault';
}
