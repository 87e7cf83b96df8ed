import { isPlainName } from '../../core/options/names.ts';
import { propertiesOf } from '../../core/properties-of.ts';
import { warnOnce } from '../../core/warn-once.ts';
import { describeRequest } from '../errors/describe-request.ts';
import { redact } from '../errors/redact.ts';
import type { Call } from '../request/call.ts';
import { isReported } from '../request/check-request.ts';

const ignoredWarning = /^Endpoint ignored these unrecognized parameters: \[(.*)\]$/s;

/**
 * Emits a process warning for each of the caller's parameters that the server has ignored, once for each route
 * and name. Names that the caller did not send are skipped, because an unwrapped response has the warnings of
 * another request.
 */
export function warnOfIgnoredParameters(
  call: Call,
  response: unknown,
  parameters: object = callerParameters(call),
): void {
  const { warnings } = propertiesOf(response);
  if (!Array.isArray(warnings) || isDatabaseConnection(call, parameters)) return;
  const texts = warnings.filter(text => typeof text === 'string');
  const ignored = new Set(texts.flatMap(text => ignoredWarning.exec(text)?.[1]?.split(' ') ?? []));
  for (const [name, value] of Object.entries(parameters)) {
    if (value === undefined || !name.split(' ').every(word => ignored.has(word))) continue;
    if (isReported(call.methodName, name)) continue;
    const isPlain = isPlainName(name) && redact([name], {}, call.body)[0] === name;
    const what = isPlain ? `the parameter "${name}"` : 'a parameter (name not shown, it may be a secret)';
    const advice = "check its name and the server's version";
    warnOnce(
      `${endpointOf(call)} ${what}`,
      `${describeRequest(call)}: the server ignored ${what}; ${advice}`,
    );
  }
}

/** A connection passes all unknown fields to its plugin, although OpenBao reports them as ignored. */
function isDatabaseConnection(call: Call, parameters: object): boolean {
  if (/database\}?\/config\//.test(call.route)) return true;
  return (
    ('plugin_name' in parameters || 'connection_url' in parameters) &&
    describeRequest(call).includes('/config/')
  );
}

/** The client adds `limit` and `after` to lists, and applies them itself if the server does not. */
function callerParameters({ query, body }: Call): object {
  return { ...query, limit: undefined, after: undefined, ...propertiesOf(body) };
}

/** All raw paths share one route, so their mount and the next segment tell them apart, as in `pki/issue`. */
function endpointOf(call: Call): string {
  if (!call.route.endsWith(' /{+path}')) return call.route;
  const request = describeRequest(call);
  return request.split('/', request.includes(' /auth/') ? 4 : 3).join('/');
}
