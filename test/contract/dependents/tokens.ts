import type { RawResponse } from '../raw-client.ts';
import type { Scene } from './scene.ts';

export const kinds = [
  'service login',
  'batch login',
  'service child',
  'batch child',
  'use-limited child',
  'orphan',
  'service token of a role',
  'batch token of a role',
] as const;

export type Kind = (typeof kinds)[number];

/** Issues a token of each kind. Those of the token role are orphans, and get their entity from an alias. */
export const issuers: Readonly<Record<Kind, (scene: Scene, ttl: string) => Promise<RawResponse>>> = {
  'service login': (scene, ttl) => logIn(scene, { token_ttl: ttl }),
  'batch login': (scene, ttl) => logIn(scene, { token_ttl: ttl, token_type: 'batch' }),
  'service child': (scene, ttl) => create(scene, 'create', { ttl }),
  'batch child': (scene, ttl) => create(scene, 'create', { ttl, type: 'batch' }),
  'use-limited child': (scene, ttl) => create(scene, 'create', { ttl, num_uses: 30 }),
  orphan: (scene, ttl) => create(scene, 'create-orphan', { ttl }),
  'service token of a role': (scene, ttl) => createWithRole(scene, { ttl }),
  'batch token of a role': (scene, ttl) => createWithRole(scene, { ttl, type: 'batch' }),
};

/** An entity has one alias on a mount, so all logins share one role, which has these settings for a moment. */
async function logIn({ admin, mounts, roleId, secretId }: Scene, settings: object): Promise<RawResponse> {
  await admin.write(`${mounts.approle}/role/app`, settings);
  const response = await admin.write(`${mounts.approle}/login`, { role_id: roleId, secret_id: secretId });
  await admin.write(`${mounts.approle}/role/app`, { token_ttl: '8h', token_type: 'service' });
  return response;
}

function create({ admin, parent }: Scene, path: string, request: object): Promise<RawResponse> {
  return admin.as(parent).write(`auth/token/${path}`, request);
}

async function createWithRole(scene: Scene, request: object): Promise<RawResponse> {
  const { admin, name, roleId } = scene;
  await admin.write(`auth/token/roles/${name}`, { orphan: true, allowed_entity_aliases: [roleId] });
  return await create(scene, `create/${name}`, { ...request, entity_alias: roleId });
}
