import type { JsonObject } from '../../wire/json.ts';
import { enterpriseProblems, type Problem, scheduleProblem } from '../setting-rules.ts';
import { hasBounds, listOf, type SettingsWrite } from './cloud-routes.ts';

const instanceBounds = [
  'account_id',
  'ami_id',
  'iam_instance_profile_arn',
  'ec2_instance_id',
  'iam_role_arn',
  'vpc_id',
  'subnet_id',
].map(name => `bound_${name}`);

export function clientProblems({ own }: SettingsWrite): Problem[] {
  const hasAudience = Boolean(own['identity_token_audience']);
  return [
    scheduleProblem(own),
    hasAudience &&
      Boolean(own['access_key']) &&
      "only one of 'access_key' or 'identity_token_audience' can be set",
    hasAudience && !own['role_arn'] && 'role_arn must be set when identity_token_audience is set',
    ...enterpriseProblems(own),
  ];
}

function typeOf(own: JsonObject): string {
  return String(own['auth_type'] ?? 'iam');
}

/** Some fields are rejected on an IAM role whenever they are sent, even if they are empty. */
export function roleProblems({ own, sent, before }: SettingsWrite): Problem[] {
  const type = typeOf(own);
  const isEc2 = type === 'ec2';
  const inferred = String(own['inferred_entity_type'] ?? '');
  const has = (name: string): boolean => listOf(own, name).length > 0;
  return [
    before && typeOf(before) !== type && 'changing auth_type on a role is not allowed',
    !isEc2 && type !== 'iam' && `unrecognized auth_type: ${type}`,
    inferred && isEc2 && "specified inferred_entity_type but didn't allow iam auth_type",
    inferred && inferred !== 'ec2_instance' && `specified invalid inferred_entity_type: ${inferred}`,
    inferred && !own['inferred_aws_region'] && 'specified inferred_entity_type but not inferred_aws_region',
    !inferred &&
      Boolean(own['inferred_aws_region']) &&
      'specified inferred_aws_region but not inferred_entity_type',
    !isEc2 && has('bound_region') && 'specified bound_region but not specifying ec2 auth_type',
    ...instanceBounds.map(
      name =>
        !isEc2 &&
        !inferred &&
        has(name) &&
        `specified ${name} but not specifying ec2 auth_type or inferring ec2_instance`,
    ),
    isEc2 &&
      has('bound_iam_principal_arn') &&
      'specified bound_iam_principal_arn but not specifying iam auth_type',
    !hasBounds(own) && 'at least one bound parameter should be specified on the role',
    ...['disallow_reauthentication', 'allow_instance_migration'].map(
      name => !isEc2 && name in sent && `specified ${name} when not using ec2 auth type`,
    ),
    Boolean(own['allow_instance_migration'] && own['disallow_reauthentication']) &&
      'cannot specify both disallow_reauthentication=true and allow_instance_migration=true',
    !isEc2 && 'role_tag' in sent && 'tried to enable role_tag when not using ec2 auth method',
    Buffer.byteLength(String(own['role_tag'] ?? '')) > 127 &&
      'length of role tag exceeds the EC2 key limit of 127 characters',
  ];
}
