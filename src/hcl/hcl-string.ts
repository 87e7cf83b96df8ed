/** Quotes a string. After a dollar sign and a brace, HCL ignores quotes and escapes, so that dollar sign is escaped too. */
export function hclString(text: string): string {
  return JSON.stringify(text).replace(
    /\$(?=\{)|[\u2028\u2029\ue123\ufffd]/g,
    sign => `\\u${sign.charCodeAt(0).toString(16).padStart(4, '0')}`,
  );
}
