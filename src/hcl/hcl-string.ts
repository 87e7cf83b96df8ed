/**
 * Quotes a string for HCL. A dollar or percent sign before a brace is escaped too: servers ignore quotes and
 * escapes after a dollar sign and a brace, and in HCL 2 both sequences begin a template.
 */
export function hclString(text: string): string {
  return JSON.stringify(text).replace(
    /[$%](?=\{)|[\u2028\u2029\ue123\ufffd]/g,
    sign => `\\u${sign.charCodeAt(0).toString(16).padStart(4, '0')}`,
  );
}
