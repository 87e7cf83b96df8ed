import type { VaultClient } from '../../../src/index.ts';
import { createUserSql } from '../../servers/start-postgres.ts';

type Role = 'periodic' | 'limited' | 'dynamic' | 'period' | 'schedule';

export type Change = string;

/** The role that each change applies to, and its new settings. A change without settings is a manual rotation. */
export const changes: Readonly<Record<Change, readonly [Role, object?]>> = {
  'a shorter token_period': ['periodic', { token_period: 20 }],
  'a longer token_period': ['periodic', { token_period: 90 }],
  'a shorter token_ttl': ['limited', { token_ttl: 20 }],
  'a longer token_ttl': ['limited', { token_ttl: 90 }],
  'a shorter default_ttl': ['dynamic', { default_ttl: 20 }],
  'a longer default_ttl': ['dynamic', { default_ttl: 90 }],
  'a shorter rotation_period': ['period', { rotation_period: 40 }],
  'a longer rotation_period': ['period', { rotation_period: 86_400 }],
  'a manual rotation': ['period'],
  'a more frequent schedule': ['schedule', { rotation_schedule: '* * * * *' }],
  'a daily schedule': ['schedule', { rotation_schedule: '0 2 * * *' }],
  'a manual rotation beside a schedule': ['schedule'],
};

/** Only Vault has `rotation_schedule`. */
export const changesOn = (hasSchedules: boolean): Change[] =>
  Object.keys(changes).filter(change => hasSchedules || changes[change]![0] !== 'schedule');

/** Creates the roles of one service, and changes them while it runs. The database connection is called `shop`. */
export class Administrator {
  readonly #root: VaultClient;
  readonly #service: string;

  constructor(root: VaultClient, service: string) {
    this.#root = root;
    this.#service = service;
  }

  /** A static role has the name of its database user. */
  nameOf(role: Role): string {
    return `${this.#service}_${role}`;
  }

  async createRoles(hasSchedules: boolean): Promise<void> {
    await this.#root.sys.policies.write('app', 'path "database/*" { capabilities = ["read"] }');
    const login = { token_policies: ['app'], secret_id_num_uses: 1 };
    await this.#write('periodic', { ...login, token_period: 40 });
    await this.#write('limited', { ...login, token_ttl: 40 });
    await this.#write('dynamic', { creation_statements: [createUserSql], default_ttl: 40 });
    await this.#write('period', { rotation_period: 100 });
    if (hasSchedules) await this.#write('schedule', { rotation_schedule: '*/2 * * * *' });
  }

  async singleUseLogin(role: Role): Promise<{ roleId: string; secretId: string }> {
    const approle = this.#root.auth.approle();
    const { secret_id } = await approle.createSecretId(this.nameOf(role));
    return { roleId: await approle.readRoleId(this.nameOf(role)), secretId: secret_id };
  }

  async apply(change: Change): Promise<void> {
    const [role, settings] = changes[change]!;
    if (settings) await this.#write(role, settings);
    else await this.#root.write(`database/rotate-role/${this.nameOf(role)}`, {});
  }

  #write(role: Role, settings: object): Promise<unknown> {
    const name = this.nameOf(role);
    if (role === 'periodic' || role === 'limited')
      return this.#root.write(`auth/approle/role/${name}`, { ...settings });
    if (role === 'dynamic')
      return this.#root.write(`database/roles/${name}`, { db_name: 'shop', ...settings });
    return this.#root.write(`database/static-roles/${name}`, {
      db_name: 'shop',
      username: name,
      ...settings,
    });
  }
}
