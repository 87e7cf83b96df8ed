/** Patterns of tokens, key shares and secret IDs, for secrets whose values are not known. */
const shapes: readonly RegExp[] = [
  // Tokens: hvs., hvb., hvr. and the older s., b., r.
  /\b(?:hv[sbr]|[sbr])\.[A-Za-z0-9_-]{20,}/g,
  // The value of a field with a secret name, in JSON, in HCL or in a log line.
  /(?<=["']?\b(?:secret_id|secret-id|client_token|root_token|unseal_key|recovery_key|encoded_token|otp|key)["']?\s*[:=]\s*["']?)[A-Za-z0-9+/=_-]{16,}/gi,
  // Key shares: 33 or 32 bytes as hex or base64.
  /\b[0-9a-f]{64}(?:[0-9a-f]{2})?\b/gi,
  /(?<![A-Za-z0-9+/])(?:[A-Za-z0-9+/]{44}|[A-Za-z0-9+/]{43}=)(?![A-Za-z0-9+/=])/g,
  /-----BEGIN [A-Z ]*PRIVATE KEY-----[\s\S]*?-----END [A-Z ]*PRIVATE KEY-----/g,
];

/** Redacts the secrets in a log: first the known values, then everything that matches a pattern. */
export function redactText(text: string, known: Iterable<string> = []): string {
  let redacted = text;
  for (const secret of known) {
    if (secret.length >= 4) redacted = redacted.replaceAll(secret, '[secret]');
  }
  for (const shape of shapes) redacted = redacted.replace(shape, '[secret]');
  return redacted;
}
