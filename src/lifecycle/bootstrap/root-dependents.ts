/** Revoking a root token revokes its child tokens, and the leases of all these tokens. Servers do not say whose a lease is. */

import { lookupListedToken, pauseAfterListing } from '../../auth/lookup-listed-token.ts';
import type { VaultClient } from '../../client.ts';
import { isVaultError } from '../../core/errors.ts';
import { isBlocked, undefinedIf } from '../../http/ignore-failure.ts';
import { addedCheck } from '../../http/request/added-check.ts';
import type { CallOptions } from '../../routes.ts';
import type { BootstrapRun } from './bootstrap-run.ts';
import type { Refusal } from './changes/change.ts';

/** Only these tokens can have a parent. A login and `create-orphan` have other paths. */
const createdTokens = 'auth/token/create/';

/** Returns why the root token must stay, unless the plan has decided that. */
export async function findDependents(run: BootstrapRun, client: VaultClient): Promise<Refusal[]> {
  const { plan, ledger, call } = run;
  if (plan.revokeRootToken !== undefined) return [];
  if (ledger.isNewCluster && (ledger.planOnly || plan.configure === undefined)) return [];
  const found: string[] = [];
  const check: CallOptions = addedCheck(call);
  const namespaces = [''];
  for (const namespace of namespaces) {
    const vault = client.withNamespace(namespace).withReads('leader');
    try {
      found.push(...(await findLeases(run, vault)).map(folder => namespace + folder));
      const children = await vault.list('sys/namespaces', {}, check).catch(undefinedIf(isBlocked));
      namespaces.push(...(children?.data?.keys ?? []).map(child => namespace + child));
    } catch (error) {
      // A namespace that is sealed or locked does not show its leases.
      if (namespace === '' || !isVaultError(error) || error.code === 'ABORTED') throw error;
      found.push(namespace);
    }
  }
  if (found.length === 0) return [];
  const message = `the root token may have issued leases in ${found.join(', ')}, which would be revoked with it. Set "revokeRootToken" to false until you have replaced any that are in use, and then to true`;
  return [{ kind: 'root-token', name: '', message }];
}

/** Returns the folders of one namespace that may have leases of the root token. */
async function findLeases(run: BootstrapRun, vault: VaultClient): Promise<string[]> {
  const { ledger, call } = run;
  const check: CallOptions = addedCheck(call);
  /** Returns `undefined` if the policy denies the list. */
  const list = (prefix: string): Promise<readonly string[] | undefined> =>
    vault.list(`sys/leases/lookup/${prefix}`, {}, check).then(
      listed => listed?.data?.keys ?? [],
      error => (isVaultError(error, 'PERMISSION_DENIED') ? undefined : (undefinedIf(isBlocked)(error) ?? [])),
    );
  // The default policy denies the top level to every token but a root token.
  const folders = (await list('')) ?? Object.keys(await vault.sys.mounts.list(call));
  const found: string[] = [];
  for (const folder of folders.filter(one => !/^(?:auth|sys)\//.test(one)))
    if ((await list(folder))?.length !== 0) found.push(folder);
  // A dry run sends only reads, and looking up an accessor takes a POST.
  if (
    (await list(createdTokens))?.length !== 0 &&
    (ledger.planOnly || (await mayHaveChildTokens(run, vault)))
  )
    found.push(createdTokens);
  return found;
}

/** A role or `no_parent` creates orphans on the same path, so only the tokens themselves tell. */
async function mayHaveChildTokens({ call }: BootstrapRun, { auth, clock }: VaultClient): Promise<boolean> {
  try {
    const accessors = await auth.token.accessors(addedCheck(call));
    await pauseAfterListing(clock, call);
    for (const accessor of accessors) {
      const info = await lookupListedToken(clock, accessor, call, (...args) =>
        auth.token.lookupAccessor(...args),
      );
      if (info?.orphan === false) return true;
    }
    return false;
  } catch (error) {
    if (isBlocked(error)) return true;
    throw error;
  }
}
