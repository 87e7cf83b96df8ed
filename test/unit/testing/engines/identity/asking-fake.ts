import type { FakeVault } from '../../../../../src/testing/index.ts';

export interface Answered {
  readonly status: number;
  readonly body: { readonly [name: string]: unknown };
}

/** Sends requests through a fake's fetch, and parses the responses. */
export class Asking {
  readonly #fake: FakeVault;

  constructor(fake: FakeVault) {
    this.#fake = fake;
  }

  async ask(what: string, body?: object, token: string = this.#fake.keys.root): Promise<Answered> {
    const [method = 'GET', path = ''] = what.split(' ');
    const response = await this.#fake.fetch(`${this.#fake.url}/v1/${path}`, {
      method,
      headers: token === '' ? {} : { 'X-Vault-Token': token },
      ...(body && { body: JSON.stringify(body) }),
    });
    const text = await response.text();
    return {
      status: response.status,
      body: text === '' ? {} : (JSON.parse(text) as Answered['body']),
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
    const { body: answer } = await this.ask(what, body, token);
    const found = (answer[part] as Readonly<Record<string, unknown>> | undefined)?.[name];
    if (typeof found !== 'string') throw new Error(`${what}: no ${part}.${name} in the response`);
    return found;
  }

  /** Mounts userpass with one user and returns the mount's accessor. */
  async addUser(name: string): Promise<string> {
    await this.ask('POST sys/auth/userpass', { type: 'userpass' });
    await this.ask(`POST auth/userpass/users/${name}`, { password: 'pw' });
    return this.member('data', 'accessor', 'GET sys/auth/userpass');
  }

  async logIn(name: string): Promise<Answered> {
    return this.ask(`POST auth/userpass/login/${name}`, { password: 'pw' }, '');
  }
}
