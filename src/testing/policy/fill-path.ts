import { type PathPattern, pathPattern } from '../../hcl/path-pattern.ts';
import type { Facts } from '../wire/flavor.ts';
import { goQuote } from '../wire/go-quote.ts';
import { ErrorResponse, multiError, multiErrorResponse } from '../wire/server-error.ts';
import { fillTemplate, type TemplateSubject } from './templates.ts';

/** Options of a stored policy (OpenBao). */
export interface PolicyFlags {
  readonly allow_wildcards_in_identity_templates?: boolean;
  readonly allow_slashes_in_identity_templates?: boolean;
}

/** The response to every request of a token whose templated policy cannot be filled in. */
export class TemplateFailure extends ErrorResponse {
  /** Only a lookup of the token's capabilities reports the cause. */
  readonly ofLookup: ErrorResponse;

  constructor(kind: 'forbidden' | 'invalid', cause: string) {
    const isForbidden = kind === 'forbidden';
    super(isForbidden ? 400 : 500, isForbidden ? 'Forbidden' : multiError('internal error'));
    this.ofLookup = multiErrorResponse(cause, isForbidden ? 403 : 500);
  }
}

/**
 * Returns the pattern of a block for one caller, or `undefined` if the server skips the block, which it does even for a
 * `deny`. Throws a {@link TemplateFailure}.
 */
export function fillPath(
  path: string,
  policy: { readonly name: string; readonly flags: PolicyFlags },
  subject: TemplateSubject,
  facts: Facts,
): PathPattern | undefined {
  const isStrict = facts.flavor === 'openbao-2.7';
  const cause = (problem: string): string => {
    const where = isStrict ? `path ${goQuote(path)}: ` : '';
    return `error parsing templated policy ${goQuote(policy.name)}: failed to parse policy: ${where}${problem}`;
  };
  const filled = fillTemplate(path, subject, value => {
    const forbidden = forbiddenCharacters(policy.flags, facts).find(character => value.includes(character));
    if (forbidden === undefined) return value;
    if (!isStrict) return undefined;
    throw new TemplateFailure(
      'forbidden',
      cause(`template substitution contains forbidden value: "${forbidden}"`),
    );
  });
  if (filled === undefined) return undefined;
  const pattern = pathPattern(filled);
  if (pattern !== undefined) return pattern;
  throw new TemplateFailure(
    'invalid',
    cause(`path ${goQuote(filled)}: invalid use of wildcards ('+*' is forbidden)`),
  );
}

const wildcards: readonly string[] = ['*', '+'];

/** The characters that the value of a template must not have, because they could widen the path. */
function forbiddenCharacters(flags: PolicyFlags, { openbao, vault2 }: Facts): readonly string[] {
  if (!openbao) return vault2 ? wildcards : [];
  return [
    ...(flags.allow_wildcards_in_identity_templates ? [] : wildcards),
    ...(flags.allow_slashes_in_identity_templates ? [] : ['/']),
  ];
}
