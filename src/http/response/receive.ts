import { parseJson } from '../../core/json.ts';
import { type Received, responderOf } from '../errors/intermediary.ts';
import type { Call } from '../request/call.ts';
import type { TransportResponse } from '../transport.ts';

/** Parses a response, and finds out who has sent it. */
export function receive(
  method: string,
  response: TransportResponse,
  text: string | undefined,
  keepsDigits?: Call['keepsDigits'],
): Received {
  const body = text ? parseObject(text, keepsDigits) : undefined;
  return { response, text, body, responder: responderOf(method, response, text, body) };
}

/** A `SyntaxError` is not passed on, because it quotes the text. */
function parseObject(text: string, keepsDigits: Call['keepsDigits']): object | undefined {
  try {
    const body = parseJson(text, keepsDigits);
    return typeof body === 'object' && body !== null ? body : undefined;
  } catch {
    return undefined;
  }
}
