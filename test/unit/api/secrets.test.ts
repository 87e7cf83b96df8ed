import { expect, test } from 'vitest';
import { api } from '../../../src/api/index.ts';
import { Secret, VaultClient } from '../../../src/index.ts';
import { captureWarnings } from '../../support/process-warnings.ts';

test('a Secret in a query is sent with a warning, and is removed from an error in which the server repeats it', async () => {
  const warnings = captureWarnings();
  const sent: (string | null)[] = [];
  const vault = new VaultClient({
    address: 'http://127.0.0.1:1',
    token: 'unused',
    fetch: async url => {
      sent.push(new URL(String(url)).searchParams.get('token'));
      return Response.json({ errors: [`cannot parse ${sent[0]}`] }, { status: 400 });
    },
  });
  const lookup = api(vault, 'auth/token').read('lookup', { token: new Secret('chosen-by-the-test') });
  await expect(lookup).rejects.toThrow('cannot parse [not shown]');
  expect(warnings).toEqual([expect.stringContaining('is sent in the URL')]);
  expect(sent).toEqual(['chosen-by-the-test']);
});
