import { authMount, each, type SettingsCase } from '../settings-case.ts';

export const cases: readonly SettingsCase[] = [
  {
    setup: authMount('userpass'),
    path: 'auth/userpass/users/u{n}',
    valid: { password: 'right' },
    changes: each('password', 'x'.repeat(72), 'x'.repeat(73)),
  },
];
