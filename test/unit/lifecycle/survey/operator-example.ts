import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import { operatorIn } from '../../../package/examples/run-operator.ts';

interface Operated {
  readonly folder: string;
  readonly addresses: readonly string[];
  readonly token: string;
  /** As many as the threshold. */
  readonly keys: readonly string[];
  sealAll(): unknown;
}

/** Runs every command of the operator's example against an unsealed cluster of three. */
export async function operate({ folder, addresses, token, keys, sealAll }: Operated): Promise<void> {
  const { run, printed } = operatorIn(folder, { addresses, token });

  const status = await run('status', { env: { FORCE_COLOR: '1', NO_COLOR: '1' } });
  expect(status).toMatchObject({ code: 0, out: expect.stringMatching(/^node\d +http\S+ +active +\d/m) });
  expect(status.out).not.toContain('\x1b');
  expect((await run('peers', { env: { FORCE_COLOR: '1' } })).out).toContain('\x1b[32mhealthy');
  expect(await run('backup backups')).toMatchObject({
    code: 0,
    out: expect.stringContaining('Saved and verified'),
  });

  const doctor = await run('doctor');
  expect(doctor).toMatchObject({
    code: 2,
    out: expect.stringMatching(/^Verdict: critical .*critical AUD-1/s),
  });
  for (const flag of ['--tokens', '--backups', '--rules']) expect(doctor.out).toContain(flag);
  expect(doctor.out).not.toMatch(/lookUpTokens|listBackups/);
  const findings: { id: string; result: string; severity: string }[] = JSON.parse(
    (await run('doctor --json --tokens --backups backups')).out,
  );
  expect(findings).toContainEqual(expect.objectContaining({ id: 'BKP-1', result: 'pass' }));
  const ignoring = (...kinds: string[]) => {
    const ignore = findings
      .filter(({ result, severity }) => kinds.includes(result) || kinds.includes(severity))
      .map(({ id }) => ({ id, reason: 'a test', until: '2999-01-01' }));
    writeFileSync(join(folder, 'rules.json'), `\ufeff${JSON.stringify({ ignore })}\r\n`);
    return run('doctor --rules rules.json --tokens --backups backups');
  };
  expect(await ignoring('critical')).toMatchObject({ code: 2, out: expect.stringMatching(/^Verdict: high/) });
  expect(await ignoring('fail')).toMatchObject({ code: 3, out: expect.stringMatching(/^Verdict: unknown/) });
  expect(await ignoring('fail', 'unknown')).toMatchObject({
    code: 0,
    out: expect.stringMatching(/^Verdict: fine/),
  });
  expect(await run('doctor --rules rules.json', { env: { VAULT_TOKEN: 'wrong' } })).toMatchObject({
    code: 3,
    out: expect.stringContaining('Set BAO_TOKEN'),
  });
  writeFileSync(join(folder, 'rules.json'), '{ "expectedMember": [] }');
  expect(await run('doctor --rules rules.json')).toMatchObject({
    code: 3,
    err: expect.stringContaining('no other keys than'),
  });

  expect(await run('rekey keys.json --shares 4 --threshold 2', { input: keys.join('\n') })).toMatchObject({
    code: 0,
    out: expect.stringMatching(/Hand them out.+Next steps:\n {2}Take a backup now/s),
  });
  const newShares: string[] = JSON.parse(readFileSync(join(folder, 'keys.json'), 'utf8')).keys;
  expect(newShares).toHaveLength(4);
  const again = await run('rekey keys.json --shares 4 --threshold 2', { input: keys.join('\n') });
  expect(again.out).toContain('This run made no new shares');
  expect(again.out).not.toContain('Hand them out');
  await sealAll();
  expect(await run('status')).toMatchObject({
    code: 2,
    out: expect.stringMatching(/is sealed.+Next steps:\n +unseal http\S+ with/s),
  });
  const mistyped = newShares[0]?.replace(/^./, digit => (digit === '0' ? '1' : '0'));
  const unsealed = await run('unseal --json', { input: [mistyped, ...newShares.slice(2)].join('\r\n') });
  expect(unsealed.err).toContain('The share of holder 1 is wrong');
  expect(JSON.parse(unsealed.out)).toEqual(addresses.map(address => ({ address, state: 'unsealed' })));
  expect(unsealed.err).toContain(`${addresses[0]} rejected the shares, and is still sealed`);

  const loggedIn = { env: { VAULT_TOKEN: '' } };
  expect(await run('peers', loggedIn)).toMatchObject({ code: 3 });
  writeFileSync(join(folder, '.vault-token'), token);
  await expect.poll(async () => (await run('peers', loggedIn)).out, { timeout: 30_000 }).toContain('leader');

  // Unsealing needs no token, so a broken helper must not prevent it.
  writeFileSync(join(folder, '.vault'), 'token_helper = "missing"');
  expect((await run('peers', loggedIn)).err).toContain('token helper');
  await sealAll();
  const [first = '', second = ''] = newShares;
  expect((await run('unseal', { input: first })).err).toContain('pass --one-share');
  for (const [input = '', code, state] of [
    [mistyped, 1, 'sealed, 1 of 2 shares'],
    [second, 3, 'sealed, shares rejected'],
    [mistyped, 1, 'sealed, 1 of 2 shares'],
    [first, 3, 'sealed, shares rejected'],
    [first, 1, 'sealed, 1 of 2 shares'],
    [first, 1, 'sealed, 1 of 2 shares'],
    [second, 0, 'unsealed'],
    ['', 0, 'unsealed'],
  ] as const) {
    const sent = await run('unseal --one-share --json', { ...loggedIn, input });
    expect([sent.code, JSON.parse(sent.out)]).toEqual([code, addresses.map(address => ({ address, state }))]);
  }

  expect(await run('backup')).toEqual({
    code: 3,
    out: '',
    err: 'Error: backup takes one path; see --help\n',
  });
  expect([token, ...keys, ...newShares].some(secret => printed().includes(secret))).toBe(false);
}
