import type { Call } from '../endpoint/engine.ts';
import { goDuration } from '../wire/go-time.ts';
import type { JsonObject } from '../wire/json.ts';
import { type ErrorResponse, errorResponse } from '../wire/server-error.ts';
import type { UnsupportedByFake } from '../wire/unsupported.ts';
import type { TokenSettings } from './token-fields.ts';

/** The result of one rule, written as `isBroken && problem`. A string is the message of a 400 response. */
export type Problem = string | ErrorResponse | UnsupportedByFake | false | 0 | null | undefined;

/** Rejects a write with the first problem, so rules are listed in the order in which a server checks them. */
export function rejectFirst(problems: readonly Problem[]): void {
  const problem = problems.find(Boolean);
  if (problem) throw typeof problem === 'string' ? errorResponse(problem) : problem;
}

/** The messages of one auth method for invalid token limits. A limit without a message is not checked. */
export interface LimitMessages {
  readonly uses?: string;
  readonly ttl?: string;
  period?(period: string, longest: string): string;
}

/** The checks that follow once old names, such as `ttl`, have been applied to the token settings. */
export function limitProblems(
  { core, mount }: Call<unknown>,
  role: TokenSettings,
  messages: LimitMessages,
): Problem[] {
  const { maxSeconds } = core.mounts.ttls(mount);
  return [
    role.token_num_uses < 0 && messages.uses,
    role.token_max_ttl > 0 && role.token_ttl > role.token_max_ttl && messages.ttl,
    role.token_period > maxSeconds &&
      messages.period?.(goDuration(role.token_period * 1000), goDuration(maxSeconds * 1000)),
  ];
}

/** Checks the fields for the automated rotation of a root credential against each other. */
export function scheduleProblem(own: JsonObject): string | undefined {
  const { rotation_period, rotation_schedule, rotation_window } = own;
  if (rotation_schedule && rotation_period)
    return 'mutually exclusive fields rotation_schedule and rotation_period were both specified; only one of them can be provided';
  if (!rotation_schedule)
    return rotation_window ? 'cannot use rotation_window without rotation_schedule' : undefined;
  const parts = String(rotation_schedule).trim().split(/\s+/);
  if (parts.length === 5) return undefined;
  return `failed to parse provided rotation_schedule: expected exactly 5 fields, found ${parts.length}: [${parts.join(' ')}]`;
}

/** Both flavors of Vault are the Community Edition, which has the fields of these features and rejects their use. */
export function enterpriseProblems(own: JsonObject): Problem[] {
  const rotates = (own['rotation_period'] || own['rotation_schedule']) && !own['disable_automated_rotation'];
  return [
    Boolean(own['identity_token_audience']) &&
      'failed to generate plugin identity token: plugin workload identity not supported in Vault community edition',
    Boolean(rotates) &&
      'error registering rotation job: error registering rotation job: rotation manager capabilities not supported in Vault community edition',
  ];
}
