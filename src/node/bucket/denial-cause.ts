/**
 * Returns the advice for a request that S3 denied for a reason other than a missing permission of the
 * credentials. S3 states most of these reasons only in the text of its message.
 *
 * @param permission - The IAM action that the request needs.
 */
export function denialCause(code: string, message: string, permission: string): string | undefined {
  if (code === 'InvalidObjectState')
    return 'the object is archived, as in Glacier; restore it from that storage class, and read it again';
  if (code === 'ObjectLockedByBucketPolicy')
    return 'a bucket lock protects the object; wait until its retention has ended, or change the lock rule';
  if (/protected by object lock|WORM protected/i.test(message))
    return 'Object Lock protects the object; wait until its retention or legal hold has ended';
  const kmsAction = /\bkms:(?:Decrypt|Encrypt|GenerateDataKey|DescribeKey)\b/.exec(message)?.[0];
  if (kmsAction !== undefined)
    return `these keys may not use the KMS key; allow ${kmsAction} in their policy and in the key policy`;
  const policy = policyTypes.find(type => message.includes(type));
  if (/explicit deny/.test(message))
    return `an explicit Deny in the ${policy ?? 'policies'} blocks ${permission}; check its conditions, such as a required "encryption"`;
  return policy === undefined || policy === 'identity-based policy'
    ? undefined
    : `the ${policy} does not allow ${permission}`;
}

/** The kinds of policy that AWS names in an `AccessDenied`. */
const policyTypes = [
  'identity-based policy',
  'resource-based policy',
  'service control policy',
  'resource control policy',
  'VPC endpoint policy',
  'session policy',
  'permissions boundary',
] as const;

/** Returns the advice for a 403 that states no cause. The response to a HEAD request has no error code. */
export function missingPermission(code: string, permission: string): string {
  if (!['', 'AccessDenied', 'Forbidden'].includes(code))
    return `the server denied the request with ${code}; look that code up in the manual of your provider`;
  // SeaweedFS denies the deletion of a locked version with the same words as a missing permission.
  const orLock =
    permission === 's3:DeleteObjectVersion' ? ', and that Object Lock does not protect the object' : '';
  return `check that these keys have ${permission}${orLock}`;
}
