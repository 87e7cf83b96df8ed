import type { FakeVault } from '../../../../../src/testing/index.ts';

export interface Reply {
  readonly status: number;
  readonly body: { readonly [name: string]: unknown };
}

/** Sends requests through a fake's fetch, and parses the responses. */
export class FakeApi {
  readonly #fake: FakeVault;

  constructor(fake: FakeVault) {
    this.#fake = fake;
  }

  async send(what: string, body?: object, token: string = this.#fake.keys.root): Promise<Reply> {
    const [method = 'GET', path = ''] = what.split(' ');
    const response = await this.#fake.fetch(`${this.#fake.url}/v1/${path}`, {
      method,
      headers: token === '' ? {} : { 'X-Vault-Token': token },
      ...(body && { body: JSON.stringify(body) }),
    });
    const text = await response.text();
    return {
      status: response.status,
      body: text === '' ? {} : (JSON.parse(text) as Reply['body']),
    };
  }

  /** Sends a request, and returns one field of its response's `data` or `auth`. */
  async member(
    part: 'data' | 'auth',
    name: string,
    what: string,
    body?: object,
    token?: string,
  ): Promise<string> {
    const { body: parsed } = await this.send(what, body, token);
    const found = (parsed[part] as Readonly<Record<string, unknown>> | undefined)?.[name];
    if (typeof found !== 'string') throw new Error(`${what}: no ${part}.${name} in the response`);
    return found;
  }

  /** Mounts userpass with one user and returns the mount's accessor. */
  async addUser(name: string): Promise<string> {
    await this.send('POST sys/auth/userpass', { type: 'userpass' });
    await this.send(`POST auth/userpass/users/${name}`, { password: 'pw' });
    return this.member('data', 'accessor', 'GET sys/auth/userpass');
  }

  async logIn(name: string): Promise<Reply> {
    return this.send(`POST auth/userpass/login/${name}`, { password: 'pw' }, '');
  }
}
