import { propertiesOf } from '../../core/properties-of.ts';
import { warnOnce } from '../../core/warn-once.ts';
import { describeRequest } from '../errors/describe-request.ts';
import type { Call } from '../request/call.ts';

/** Warns if an empty list of policies has created a root token, or a wrapped token, whose policies cannot be seen. */
export function warnOfInheritedRoot(call: Call, response: unknown): void {
  if (call.body === undefined) return;
  const { policies, token_policies, allowed_policies } = propertiesOf(call.body);
  if (propertiesOf(policies ?? token_policies ?? allowed_policies).length !== 0) return;
  const { auth, wrap_info } = propertiesOf(response);
  const granted = propertiesOf(auth).policies;
  const isRoot = Array.isArray(granted) && granted.includes('root');
  if (!isRoot && !/auth\/token\/create(?:-orphan)?$/.test(String(propertiesOf(wrap_info).creation_path)))
    return;
  const problem = `the new token ${isRoot ? 'is' : 'may be'} a root token, because an empty list of policies inherits all of yours`;
  warnOnce(
    problem,
    `${describeRequest(call)}: ${problem}; for the fewest permissions, pass policies: ["default"]`,
    'CREDENTIALS',
  );
}
