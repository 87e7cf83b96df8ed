import { propertiesOf } from '../../core/properties-of.ts';
import type { TransportResponse } from '../transport.ts';
import { hideCredentials } from './describe-request.ts';

const maxLength = 160;

/** An error page says what is wrong at its start. */
const maxPageLength = 4096;

/** Escapes of URLs, HTML and JSON, and control characters. */
const escapes = /%[\da-f]{2}|&#?\w{1,8};|\\(?:u[\da-f]{4}|x[\da-f]{2}|.)|\p{C}/giu;

/**
 * Returns a short quote of an intermediary's response, such as `nginx says "404 Not Found"`, or `''`.
 *
 * @param sent - The texts of the request that may be secret. A page can echo them escaped or truncated, so every
 *   word that occurs in them is hidden.
 */
export function quoteIntermediary(
  response: Pick<TransportResponse, 'header' | 'addedHeaders'>,
  text: string,
  body: unknown,
  sent: readonly string[],
): string {
  const haystack = [...sent, ...Object.values(response.addedHeaders ?? {})].join('\n').toLowerCase();
  const isSecret = (word: string): boolean =>
    word.length >= 20 ||
    // Short words occur in any token by chance, so they count only as complete words.
    (word.length >= 4
      ? haystack.includes(word)
      : new RegExp(`(?<![\\p{L}\\p{N}])${word}(?![\\p{L}\\p{N}])`, 'u').test(haystack));
  const clean = (raw: string): string =>
    hideCredentials(raw.slice(0, maxPageLength))
      .replaceAll('[not shown]', '…')
      // A wrapper of the transport may have added a key, which is not among the texts.
      .replace(/[\w+=-]{16,}/g, word => (/\d/.test(word) ? '…' : word))
      .replace(escapes, ' ')
      .replace(/\s+/g, ' ')
      .trim()
      .replace(new RegExp(`^(?=.{${maxLength + 1}})(.{0,${maxLength}} )?.*`), '$1…')
      .replace(/[\p{L}\p{N}]+/gu, word => (isSecret(word.toLowerCase()) ? '…' : word))
      .replace(/\S*…\S*(?: \S*…\S*)*/g, '…');
  const server = clean(response.header('server') ?? '');
  const said = clean(body === undefined ? textOfPage(text.slice(0, maxPageLength)) : messageOf(body));
  if (said === '') return server === '' ? '' : `the response is from ${server}`;
  return `${server || 'it'} says "${said}"`;
}

function textOfPage(page: string): string {
  // Truncated JSON may be Vault's own, with secrets in it.
  if (/^\s*[{["]/.test(page)) return '';
  const title = /<title[^<>]*>([^<]+)/i.exec(page)?.[1];
  return title ?? page.replace(/<(script|style)\b.*?(?:<\/\1>|$)|<[^<>]*>?/gis, ' ');
}

/** Other fields are left out, because a gateway may wrap Vault's response in JSON of its own. */
function messageOf(body: unknown): string {
  const { message, error, error_msg, detail, title, status } = propertiesOf(body);
  const fields: unknown[] = [message, error, propertiesOf(error).message, error_msg, detail, title, status];
  return fields.find(field => typeof field === 'string') ?? '';
}
