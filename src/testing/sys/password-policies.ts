import type { Core } from '../endpoint/core.ts';
import { endpoints } from '../endpoint/endpoints.ts';
import type { RouteTable } from '../endpoint/engine.ts';
import type { LogicalResponse } from '../endpoint/logical-response.ts';
import { generatePassword, testPolicy } from '../password-policy/generate-password.ts';
import {
  type PasswordPolicy,
  PasswordPolicyError,
  parsePasswordPolicy,
} from '../password-policy/parse-password-policy.ts';
import { scanKeys } from '../storage/scan-keys.ts';
import { vaultFlavors } from '../wire/flavor.ts';
import { decodeBase64 } from '../wire/go-base64.ts';
import { multiErrorResponse } from '../wire/server-error.ts';

const prefix = 'sys/password_policy/';

const routes = endpoints({
  'LIST /sys/policies/password': {
    fields: {},
    run: ({ core }) => ({ data: { keys: scanKeys(core.root, prefix) } }),
  },
  'GET /sys/policies/password/{+name}/generate': {
    fields: {},
    run({ core, params }) {
      const generated = generatePassword(parsed(core, stored(core, params.name)), core.random);
      if ('problem' in generated)
        throw multiErrorResponse(`failed to generate password from policy: ${generated.problem}`);
      return { data: { password: generated.password } };
    },
  },
  'GET /sys/policies/password/{+name}': {
    fields: {},
    run: ({ core, params }) => ({ data: { policy: stored(core, params.name) } }),
  },
  'POST /sys/policies/password/{+name}': {
    fields: { policy: 'string', entropy_source: 'string' },
    fieldsOnly: { entropy_source: vaultFlavors },
    run({ core, params, input: { policy = '', entropy_source: source = '' } }) {
      if (!['', 'platform', 'seal'].includes(source))
        throw multiErrorResponse(`unsupported entropy source ${source}`, 400);
      return write(core, params.name, policy);
    },
  },
  'DELETE /sys/policies/password/{+name}': {
    fields: {},
    run({ core, params }) {
      if (isRelative(core, params.name))
        throw multiErrorResponse('failed to delete password policy: relative paths not supported');
      core.root.delete(prefix + params.name);
      return undefined;
    },
  },
});

/** Named password policies, and passwords generated with them. */
export const passwordPolicyRoutes: RouteTable = routes;

function stored(core: Core, name: string): string {
  if (isRelative(core, name)) throw multiErrorResponse('failed to retrieve password policy');
  const text = core.root.get<string>(prefix + name);
  if (text === undefined) throw multiErrorResponse('policy does not exist', 404);
  return text;
}

function write(core: Core, name: string, given: string): LogicalResponse | undefined {
  if (given === '') throw multiErrorResponse('missing policy', 400);
  const decoded = decodeBase64(given);
  const text = decoded instanceof Uint8Array ? Buffer.from(decoded).toString() : given;
  const policy = parsed(core, text);
  if (policy.length < 4 || policy.length > 100)
    throw multiErrorResponse('passwords must be between 4 and 100 characters', 400);
  testPolicy(policy, core.random);
  if (isRelative(core, name))
    throw multiErrorResponse('failed to save policy to storage backend: relative paths not supported');
  core.root.put(prefix + name, text);
  return undefined;
}

function parsed({ facts }: Core, text: string): PasswordPolicy {
  try {
    return parsePasswordPolicy(text, facts.openbao);
  } catch (error) {
    if (error instanceof PasswordPolicyError)
      throw multiErrorResponse(`invalid password policy: ${error.message}`, 400);
    throw error;
  }
}

/** Vault's storage rejects `..` anywhere in a name. */
function isRelative({ facts }: Core, name: string): boolean {
  return !facts.openbao && name.includes('..');
}
