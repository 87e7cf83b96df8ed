import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { VaultClient } from '../../../src/index.ts';
import { freePort } from '../../servers/free-port.ts';
import { createCertificateAuthority, type IssuedCertificate, startCluster } from '../../servers/index.ts';
import { describeOnServers, showLogsIfThisTestFails } from '../../servers/vitest/index.ts';
import { failure } from '../../support/failure.ts';

/** A folder that is gone when the test is over. Its path is short: a socket's may have 108 bytes. */
function temporaryFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'vl-'));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  return folder;
}

describeOnServers('a connection', flavor => {
  it('with TLS is made when the CA is known, and refused when it is not', async () => {
    await using cluster = await startCluster({ flavor: flavor.id, storage: 'inmem', tls: true });
    showLogsIfThisTestFails(cluster);
    const { address } = cluster.first;
    const ca = cluster.caPem ?? '';
    const trusting = new VaultClient({ address, tls: { ca } });
    expect((await trusting.sys.sealStatus()).initialized).toBe(false);

    const made = await trusting.sys.init({ secret_shares: 1, secret_threshold: 1 });
    cluster.hide(made.root_token, ...made.keys, ...made.keys_base64);
    expect((await trusting.sys.unseal({ key: made.keys[0] ?? '' })).sealed).toBe(false);

    const stranger = new VaultClient({ address, token: made.root_token });
    const error = await failure(stranger.auth.token.lookupSelf());
    expect(error).toMatchObject({ code: 'NETWORK', retryable: false, unsent: true, attempts: 1 });
    expect(error.message).toMatch(
      /^GET \/auth\/token\/lookup-self: https:\S+: \S+ \(the server's certificate is not trusted; pass its CA as "tls\.ca" \(VAULT_CACERT\)\)$/,
    );

    const misnamed = new VaultClient({ address, tls: { ca, servername: 'vault.example' } });
    expect((await failure(misnamed.sys.sealStatus())).message).toContain('ERR_TLS_CERT_ALTNAME_INVALID');
    const named = new VaultClient({ address, tls: { ca, servername: 'localhost' } });
    expect((await named.sys.sealStatus()).sealed).toBe(false);
    const careless = new VaultClient({ address, tls: { insecureSkipVerify: true } });
    expect((await careless.sys.sealStatus()).sealed).toBe(false);
  });

  it('with the wrong scheme says so', async () => {
    await using secure = await startCluster({ flavor: flavor.id, storage: 'inmem', tls: true });
    await using plain = await startCluster({ flavor: flavor.id, storage: 'inmem' });
    const retry = { attempts: 1 };
    const http = new VaultClient({ address: secure.first.address.replace('https:', 'http:'), retry });
    const spoken = await failure(http.sys.sealStatus());
    expect(spoken.code).toBe('PROTOCOL');
    expect(spoken.message).toContain('speaks TLS; its address must begin with https://');
    const https = new VaultClient({ address: plain.first.address.replace('http:', 'https:'), retry });
    const refused = await failure(https.sys.sealStatus());
    expect(refused).toMatchObject({ code: 'NETWORK', retryable: false });
    expect(refused.message).toContain('the server does not speak TLS; is the address http?');
  });

  it('with TLS on both sides needs a certificate of the right CA', async () => {
    const authority = createCertificateAuthority();
    const folder = temporaryFolder();
    const file = (name: string, text: string): string => {
      writeFileSync(join(folder, name), text);
      return join(folder, name);
    };
    const port = await freePort();
    const server = authority.issue();
    await using cluster = await startCluster({
      flavor: flavor.id,
      storage: 'inmem',
      extra: `listener "tcp" {
        address = "127.0.0.1:${port}"
        tls_cert_file = "${file('cert.pem', server.certificatePem)}"
        tls_key_file = "${file('key.pem', server.keyPem)}"
        tls_client_ca_file = "${file('ca.pem', authority.caPem)}"
        tls_require_and_verify_client_cert = true
      }`,
    });
    showLogsIfThisTestFails(cluster);
    const address = `https://127.0.0.1:${port}`;
    const ask = async (issued?: IssuedCertificate): Promise<string> => {
      const own = issued && { cert: issued.certificatePem, key: issued.keyPem };
      const vault = new VaultClient({ address, tls: { ca: authority.caPem, ...own } });
      return await vault.sys.sealStatus().then(({ initialized }) => `initialized: ${initialized}`, String);
    };
    expect(await ask(authority.issue())).toBe('initialized: false');
    expect(await ask()).toContain('the server asks for a client certificate; set "tls.cert" and "tls.key"');
    expect(await ask(createCertificateAuthority('other').issue())).toContain(
      'the server rejected the client certificate',
    );
    const past = new Date(Date.now() - 60_000);
    expect(await ask(authority.issue({ notBefore: new Date(0), notAfter: past }))).toContain(
      "the server rejected the client's certificate, which has expired on ",
    );
  });

  it('by a unix socket is like any other', async () => {
    const socket = join(temporaryFolder(), 's');
    await using cluster = await startCluster({
      flavor: flavor.id,
      storage: 'inmem',
      extra: `listener "unix" {\n  address = "${socket}"\n}`,
    });
    showLogsIfThisTestFails(cluster);
    const vault = new VaultClient({ address: `unix://${socket}` });
    expect((await vault.sys.sealStatus()).initialized).toBe(false);
    const gone = new VaultClient({ address: `unix://${socket}-not`, retry: { attempts: 1 } });
    const error = await failure(gone.sys.sealStatus());
    expect(error).toMatchObject({ code: 'NETWORK', unsent: true });
    expect(error.message).toContain('ENOENT');
  });
});
