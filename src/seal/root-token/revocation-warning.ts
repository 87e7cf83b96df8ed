/** Follows all advice to revoke a root token, because services may depend on that token without having it. */
export const revocationWarning: string =
  'Revoking a root token also revokes its child tokens, and its own and their leases. ' +
  'First replace those that are in use, with a login or with auth.token.create(request, { orphan: true })';
