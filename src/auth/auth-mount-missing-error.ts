import { PermissionDeniedError, type ResponseErrorFields } from '../http/errors/error-from-response.ts';

/** A login was denied because no auth method is mounted at this path. The role is not locked. */
export class AuthMountMissingError extends PermissionDeniedError {
  /** @internal */
  static override readonly vaultBrand: string = 'AuthMountMissingError';
  override readonly name: string = 'AuthMountMissingError';

  constructor(denial: ResponseErrorFields) {
    const advice = 'there is no auth method at this mount; check "mount" and the namespace';
    super('PERMISSION_DENIED', denial, advice);
  }
}
