import { expect, it } from 'vitest';
import { programOf } from '../../e2e/long/manual-on-terminal.ts';
import { createCertificateAuthority } from '../../servers/certificate-authority.ts';
import { testFolder } from '../../unit/audit/logs.ts';
import { loopback } from '../../unit/node/loopback.ts';
import { blockOf, outputOf } from './migration-pages.ts';
import { editedProgram, runOnFake } from './run-on-fake.ts';

it("the recipe for a form in docs/connections.md uses the shell's proxy, and none of its credentials", async () => {
  const seen: string[] = [];
  const proxy = await loopback(({ url, headers }, response) => {
    seen.push(JSON.stringify([url, headers]));
    response.end('{"data":{}}');
  });
  const code = `${blockOf('connections.md', '### Settings from a form').code}
    await connect({ address: 'http://vault.test', token: '', namespace: '', ca: '' }).read('kv/a');`;
  const env = {
    http_proxy: proxy.origin,
    BAO_ADDR: 'http://SHELL.test',
    BAO_TOKEN: 'SHELL',
    VAULT_NAMESPACE: 'SHELL',
    VAULT_HEADERS: '{"X-Gate":"SHELL"}',
    VAULT_CLIENT_CERT: 'missing',
  };
  await outputOf({ language: 'ts', code }, { folder: testFolder(), env });
  expect(seen).toEqual([expect.stringMatching(/^(?!.*SHELL).*http:\/\/vault.test\/v1\/kv\/a/)]);
});

it('the recipe for flags in docs/connections.md takes an empty flag as absent', async () => {
  const { origin } = await loopback((_, response) => response.end('{"data":{"from":"the shell"}}'));
  const code = `process.argv.push('--address=', '--ca-cert=');
    ${blockOf('connections.md', '## Combine flags').code}
    console.log((await vault.read('kv/a')).data.from);`;
  const output = await outputOf(
    { language: 'ts', code },
    { folder: testFolder(), env: { VAULT_ADDR: origin } },
  );
  expect(output).toContain('the shell');
});

it('the first program of docs/connections.md prints the health of the server at VAULT_ADDR', async () => {
  expect(await runOnFake(programOf('connections.md', 'sys.health'))).toContain("state: 'active'");
});

it('the TLS program of docs/connections.md trusts a private CA', async () => {
  const authority = createCertificateAuthority();
  const { certificatePem: cert, keyPem: key } = authority.issue();
  const { origin } = await loopback((_, response) => response.end('{"data":{"over":"TLS"}}'), {
    tls: { cert, key },
  });
  const program = `${editedProgram('connections.md', 'ca.pem', { 'https://vault.example:8200': origin })}
    console.log((await vault.read('kv/a')).data.over);`;
  expect(await runOnFake(program, { 'ca.pem': authority.caPem })).toBe('TLS');
});

it('the MSW program of docs/connections.md gets the mocked secret, and opens no connection', async () => {
  const { origin, sockets } = await loopback((_, response) => response.end());
  const code = `${editedProgram('connections.md', 'setupServer', { 'vault.example:8200': new URL(origin).host })}
    console.log(data.color);`;
  expect(await outputOf({ language: 'ts', code }, { folder: testFolder(), env: {} })).toBe('blue');
  expect(sockets).toEqual([]);
});
