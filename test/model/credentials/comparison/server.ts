import { VaultClient } from '../../../../src/index.ts';
import { createFakeVault, type FakeVault } from '../../../../src/testing/index.ts';
import type { History } from './history.ts';

export type Login = { username: string; password: string };

/** Today's fake with the roles of one history, the systems behind it, and its administrator. */
export class Server {
  readonly fake: FakeVault;
  readonly root: VaultClient;
  /** The passwords that work, by user. */
  readonly #passwords = new Map<string, string>();
  rotations = 0;
  readonly #history: History;
  #rotatedMs = 0;

  constructor(history: History) {
    const { seed, flavor } = history;
    const fake = createFakeVault({ seed, flavor, now: () => Date.UTC(2030, 0, 1) });
    this.fake = fake;
    this.root = new VaultClient({ address: fake.url, transport: fake.transport, token: fake.keys.root });
    this.#history = history;
    fake.onDatabaseUser(change => {
      if (change.type === 'revoke') this.#passwords.delete(change.username);
      else if ('password' in change && change.password) {
        if (this.#passwords.has(change.username)) this.rotations++;
        this.#passwords.set(change.username, change.password);
      }
    });
  }

  async setUp(): Promise<void> {
    const { login, handle } = this.#history;
    const paths = ['database/*', 'ldap/*', 'pki/issue/*', 'secret/*', 'sys/leases/revoke'];
    await this.fake.seed({
      auth: login === 'ldap' ? { ldap: 'ldap' } : {},
      mounts: { database: 'database', pki: 'pki' },
      policies: { app: paths.map(path => `path "${path}" { capabilities = ["read", "update"] }`).join('\n') },
      approle: {
        app: { role_id: 'app', secret_id: 'app', secret_id_num_uses: login === 'single-use' ? 1 : 0 },
      },
    });
    await this.root.write('database/config/shop', {
      plugin_name: 'postgresql-database-plugin',
      connection_url: 'postgresql://db.invalid/shop',
      allowed_roles: '*',
    });
    if (handle === 'certificate')
      await this.root.write('pki/root/generate/internal', { common_name: 'CA', key_type: 'ec' });
    this.fake.stubEngine('ldap', () => this.#readRotatingRole());
    this.setDirectory('first');
    await this.scaleTtls(1);
    await this.rotate();
    this.rotations = 0;
  }

  /** Without a password, the directory is down, which the server reports as a wrong password. */
  setDirectory(password: string | undefined): void {
    if (this.#history.login !== 'ldap') return;
    this.fake.setDirectory('ldap', password === undefined ? {} : { app: { password, groups: [] } });
  }

  async scaleTtls(factor: number): Promise<void> {
    const { login, tokenTtl, tokenMaxTtl, tokenUses, handle, handleTtl, handleMaxTtl } = this.#history;
    const token = {
      token_policies: ['app'],
      token_ttl: tokenTtl * factor,
      token_max_ttl: tokenMaxTtl * factor,
      token_num_uses: tokenUses,
    };
    const ttl = handleTtl * factor;
    await this.root.write('auth/approle/role/app', token);
    if (login === 'ldap') await this.root.write('auth/ldap/config', { url: 'ldap://ldap.invalid', ...token });
    await this.root.write('pki/roles/app', { allow_any_name: true, key_type: 'ec', no_store: true, ttl });
    if (handle === 'lease')
      await this.root.write('database/roles/app', {
        db_name: 'shop',
        creation_statements: ['CREATE ROLE "{{name}}"'],
        default_ttl: ttl,
        max_ttl: handleMaxTtl * factor,
      });
    if (handle === 'static')
      await this.root.write('database/static-roles/app', {
        db_name: 'shop',
        username: 'app',
        rotation_period: ttl,
      });
  }

  async createToken(): Promise<string> {
    return (await this.root.auth.approle().login({ role_id: 'app', secret_id: 'app' })).client_token;
  }

  async revokeTokens(): Promise<void> {
    for (const { id } of this.fake.inspect.tokens())
      if (id !== this.fake.keys.root) await this.root.write('auth/token/revoke', { token: id });
  }

  /** Replaces the service's credential by hand. */
  async rotate(): Promise<void> {
    const { handle } = this.#history;
    if (handle === 'static') await this.root.write('database/rotate-role/app', {});
    else if (handle === 'lease') await this.root.write('sys/leases/revoke-prefix/database/creds/app', {});
    else await this.root.kv('secret').write('app', { username: 'app', password: this.#changePassword() });
  }

  accepts(login: Login | undefined): boolean {
    this.#rotateIfDue();
    return login !== undefined && this.#passwords.get(login.username) === login.password;
  }

  #rotateIfDue(): void {
    const { handle, handleTtl } = this.#history;
    while (handle === 'rotate-on-read' && this.fake.clock.now() >= this.#rotatedMs + handleTtl * 1000)
      this.#changePassword(this.#rotatedMs + handleTtl * 1000);
  }

  #changePassword(atMs = this.fake.clock.now()): string {
    this.#rotatedMs = atMs;
    this.rotations++;
    const password = `since-${this.#rotatedMs}`;
    this.#passwords.set('app', password);
    return password;
  }

  /** Stands in for a role of Vault Enterprise with `rotate_on_read`, which rotates at most once a minute. */
  #readRotatingRole() {
    this.#rotateIfDue();
    const rotated_on_read = this.fake.clock.now() - this.#rotatedMs >= 60_000;
    if (rotated_on_read) this.#changePassword();
    const ttl = this.#history.handleTtl - Math.round((this.fake.clock.now() - this.#rotatedMs) / 1000);
    const last_vault_rotation = new Date(this.#rotatedMs).toISOString();
    return {
      data: {
        username: 'app',
        password: this.#passwords.get('app'),
        ttl,
        last_vault_rotation,
        rotated_on_read,
      },
    };
  }
}
