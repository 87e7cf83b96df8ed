import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { VaultClient } from '../../../src/index.ts';
import { freePort } from '../../servers/free-port.ts';
import { createCertificateAuthority, type IssuedCertificate, startCluster } from '../../servers/index.ts';
import { describeOnServers, showLogsIfThisTestFails } from '../../servers/vitest/index.ts';
import { failure } from '../../support/failure.ts';

/** Creates a folder that is deleted after the test. Its path is short, because a socket path has at most 108 bytes. */
function temporaryFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'vl-'));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  return folder;
}

describeOnServers('a connection', flavor => {
  it('over TLS succeeds with a trusted CA, and fails with an unknown CA or a wrong server name', async () => {
    await using cluster = await startCluster({ flavor: flavor.id, storage: 'inmem', tls: true });
    showLogsIfThisTestFails(cluster);
    const { address } = cluster.first;
    const ca = cluster.caPem ?? '';
    const trusting = new VaultClient({ address, tls: { ca } });
    expect((await trusting.sys.sealStatus()).initialized).toBe(false);

    const init = await trusting.sys.init({ secret_shares: 1, secret_threshold: 1 });
    cluster.hide(init.root_token, ...init.keys, ...init.keys_base64);
    expect((await trusting.sys.unseal({ key: init.keys[0] ?? '' })).sealed).toBe(false);

    const untrusting = new VaultClient({ address, token: init.root_token });
    const error = await failure(untrusting.auth.token.lookupSelf());
    expect(error).toMatchObject({ code: 'NETWORK', retryable: false, unsent: true, attempts: 1 });
    expect(error.message).toMatch(
      /^GET \/auth\/token\/lookup-self: https:\S+: \S+ \(the server's certificate is not trusted; pass its CA as "tls\.ca" \(VAULT_CACERT\)\)$/,
    );

    const misnamed = new VaultClient({ address, tls: { ca, servername: 'vault.example' } });
    expect((await failure(misnamed.sys.sealStatus())).message).toContain('ERR_TLS_CERT_ALTNAME_INVALID');
    const named = new VaultClient({ address, tls: { ca, servername: 'localhost' } });
    expect((await named.sys.sealStatus()).sealed).toBe(false);
    const insecure = new VaultClient({ address, tls: { insecureSkipVerify: true } });
    expect((await insecure.sys.sealStatus()).sealed).toBe(false);
  });

  it('with http:// to a TLS server, or the reverse, fails with an error that names the scheme to use', async () => {
    await using secure = await startCluster({ flavor: flavor.id, storage: 'inmem', tls: true });
    await using plain = await startCluster({ flavor: flavor.id, storage: 'inmem' });
    const retry = { attempts: 1 };
    const http = new VaultClient({ address: secure.first.address.replace('https:', 'http:'), retry });
    const schemeError = await failure(http.sys.sealStatus());
    expect(schemeError.code).toBe('PROTOCOL');
    expect(schemeError.message).toContain('speaks TLS; its address must begin with https://');
    const https = new VaultClient({ address: plain.first.address.replace('http:', 'https:'), retry });
    const tlsError = await failure(https.sys.sealStatus());
    expect(tlsError).toMatchObject({ code: 'NETWORK', retryable: false });
    expect(tlsError.message).toContain('the server does not speak TLS; is the address http?');
  });

  it('over mutual TLS needs a valid client certificate from the right CA', async () => {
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
    const statusWith = async (issued?: IssuedCertificate): Promise<string> => {
      const own = issued && { cert: issued.certificatePem, key: issued.keyPem };
      const vault = new VaultClient({ address, tls: { ca: authority.caPem, ...own } });
      return await vault.sys.sealStatus().then(({ initialized }) => `initialized: ${initialized}`, String);
    };
    expect(await statusWith(authority.issue())).toBe('initialized: false');
    expect(await statusWith()).toContain(
      'the server asks for a client certificate; set "tls.cert" and "tls.key"',
    );
    expect(await statusWith(createCertificateAuthority('other').issue())).toContain(
      'the server rejected the client certificate',
    );
    const past = new Date(Date.now() - 60_000);
    expect(await statusWith(authority.issue({ notBefore: new Date(0), notAfter: past }))).toContain(
      "the server rejected the client's certificate, which has expired on ",
    );
  });

  it('over a unix socket works, and fails with NETWORK if the socket does not exist', async () => {
    const socket = join(temporaryFolder(), 's');
    await using cluster = await startCluster({
      flavor: flavor.id,
      storage: 'inmem',
      extra: `listener "unix" {\n  address = "${socket}"\n}`,
    });
    showLogsIfThisTestFails(cluster);
    const vault = new VaultClient({ address: `unix://${socket}` });
    expect((await vault.sys.sealStatus()).initialized).toBe(false);
    const missing = new VaultClient({ address: `unix://${socket}-not`, retry: { attempts: 1 } });
    const error = await failure(missing.sys.sealStatus());
    expect(error).toMatchObject({ code: 'NETWORK', unsent: true });
    expect(error.message).toContain('ENOENT');
  });
});
