import { expect, it } from 'vitest';
import { errorsOf } from '../../package/snippets.ts';

const given = `
  import { appRole, openSession, type Session, tokenMethod, type VaultClient } from '@org/vault-lifecycle';
  import { vi } from 'vitest';
  declare const vault: VaultClient;
  declare const mock: Session;
  const login = tokenMethod('example');`;

const mistakes = {
  method: 'await openSession(vault, process.env.X);',
  client: 'await openSession(process.env.X, login);',
  option: 'await openSession(vault, login, { waitMs: process.env.X });',
  roleId: 'await openSession(vault, appRole({ roleId: process.env.X, secretId: process.env.Y }));',
  session: "(await openSession(vault, login)).kv('secret');",
};

const programs = [
  'const session = await openSession(vault, login); await session.currentToken();',
  'const session = await openSession<VaultClient>(await openSession(vault, login), login); session.vault.kv;',
  'vi.mocked(openSession).mockResolvedValue(mock).mockImplementation(async (_vault, _login, _options) => mock);',
  'const stub: typeof openSession = (client, method) => openSession(client, method, { waitMs: 1 });',
  'const open = (...all: Parameters<typeof openSession>): ReturnType<typeof openSession> => openSession(...all);',
  'const all: Parameters<typeof openSession<VaultClient>> = [vault, login];',
  'const opening: ReturnType<typeof openSession<VaultClient>> = Promise.resolve(mock);',
  'const open: (client: VaultClient, method: typeof login) => Promise<Session> = openSession;',
  "const stub: typeof appRole = ({ roleId, role_id }) => tokenMethod(roleId ?? role_id ?? '');",
  "appRole({ roleId: process.env.X, role_id: ({ refused }) => String(refused), secret_id: 'example' });",
];

const errors = errorsOf([
  ...Object.entries(mistakes).map(([place, code]) => ({ place, code, given })),
  ...programs.map(code => ({ place: `program ${code}`, code, given })),
]);
const errorsAt = (place: string): string[] => errors.filter(error => error.startsWith(place));

it.each(['method', 'client', 'option', 'roleId'])(
  'the compiler reports one short error if openSession gets a possibly undefined process.env.X as its %s',
  place => {
    const [error = '', ...others] = errorsAt(`${place}:`);
    expect(others).toEqual([]);
    expect(error).toContain("'string | undefined' is not assignable");
    expect(error).not.toMatch(/overload|Pick<|is missing/i);
    expect(error.split('\n').length).toBeLessThanOrEqual(place === 'roleId' ? 5 : 2);
  },
);

it('the compiler names Session<VaultClient> in its error for an unknown method of a session', () => {
  expect(errorsAt('session:')).toEqual([
    "session: Property 'kv' does not exist on type 'Session<VaultClient>'.",
  ]);
});

it('stubs and wrappers of openSession and appRole compile', () => {
  expect(errorsAt('program')).toEqual([]);
});
