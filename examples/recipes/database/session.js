/**
 * The session that the recipes in this folder use.
 */
import { openSession, VaultClient } from '@org/vault-lifecycle';
import { appRoleFromEnv, fromEnv } from '@org/vault-lifecycle/node';

export const session = await openSession(new VaultClient(fromEnv()), appRoleFromEnv());
