/** The keywords and built-in functions of Go templates, and the functions that OpenBao adds. */
export const templateWords: readonly string[] = `if else end with range true false nil
  and or not eq ne lt le gt ge len index slice print printf println html js urlquery
  lowercase uppercase replace truncate truncate_sha256 sha256 base64 decode_base64 hex decode_hex
  glob random uuid timestamp unix_time unix_time_millis`.split(/\s+/);

const action = /\{\{(.*?)\}\}/gs;
/** One that is not closed takes the rest, or each later quote would search to the end again. */
const stringOrComment = /"(?:\\.|[^"\\])*"|`[^`]*`|\/\*.*?\*\/|((?:"|\/\*).*)/gs;
const malformed = 'has a {{…}} that is empty or not closed';

/**
 * Returns why OpenBao rejects a `list_scan_response_keys_filter_path`. Unlike the server, this does not
 * execute the template.
 */
export function keysFilterProblem(template: string, capabilities: readonly string[]): string | undefined {
  if (!capabilities.includes('list')) return 'needs the capability "list"';
  if (template.lastIndexOf('{{') > template.lastIndexOf('}}')) return malformed;
  const actions = [...template.matchAll(action)].map(([, code = '']) =>
    code.replace(stringOrComment, (_, unclosed?: string) => unclosed ?? '""'),
  );
  if (actions.some(code => code.trim() === '')) return malformed;
  const words = actions.map(code => code.match(/(?<![\w.$])[a-z_]\w*/gi) ?? []);
  const unknown = words.flat().find(word => !templateWords.includes(word));
  if (unknown !== undefined) return `calls the unknown function "${unknown}"`;
  const count = (...starts: string[]): number =>
    words.filter(([first = '']) => starts.includes(first)).length;
  if (count('if', 'with', 'range') !== count('end'))
    return 'needs one {{ end }} for each "if", "with" and "range"';
  return actions.some(code => /\.key\b/.test(code)) ? undefined : 'must use {{ .key }}';
}
