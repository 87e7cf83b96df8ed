import { createHash } from 'node:crypto';
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { childAt, contentOf, der, sequence } from '../../../src/testing/x509/der.ts';
import {
  type CertificateAuthority,
  createCertificateAuthority,
} from '../../servers/certificate-authority.ts';
import { type StandInResponse, startHttpStandIn } from './http-stand-in.ts';

/** A directory on loopback whose only user is `ada`. */
export interface DirectoryStandIn extends AsyncDisposable {
  /** The body for `auth/<mount>/config`. */
  readonly config: Readonly<Record<string, unknown>>;
}

/** LDAP, with binds and searches. Ada is in the group `ops`. While `isDown`, it drops connections, as a balancer does. */
export async function startLdap(
  password: string,
  isDown: () => boolean = () => false,
): Promise<DirectoryStandIn> {
  const text = (value: string): Buffer => der(4, Buffer.from(value));
  const result = (tag: number, code: number): Buffer =>
    der(tag, der(10, Buffer.of(code)), text(''), text(''));
  const server = createServer(socket => {
    socket
      .on('error', () => {})
      .on('data', (message: Buffer) => {
        if (isDown()) return socket.destroy();
        const send = (response: Buffer): boolean => socket.write(sequence(childAt(message, 0), response));
        const operation = childAt(message, 1);
        const field = (index: number): string => contentOf(childAt(operation, index)).toString();
        if (operation[0] === 0x60) return send(result(0x61, field(2) === password ? 0 : 49));
        if (operation[0] !== 0x63) return socket.end();
        const [name, unit] = field(0) === 'ou=groups' ? ['ops', 'groups'] : ['ada', 'people'];
        send(der(0x64, text(`cn=${name},ou=${unit}`), sequence(sequence(text('cn'), der(0x31, text(name))))));
        return send(result(0x65, 0));
      });
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const url = `ldap://127.0.0.1:${(server.address() as AddressInfo).port}`;
  return {
    config: { url, userdn: 'ou=people', groupdn: 'ou=groups' },
    [Symbol.asyncDispose]: async () => void server.close(),
  };
}

/** RADIUS as in RFC 2865, for a password of up to 16 bytes. */
export async function startRadius(password: string): Promise<DirectoryStandIn> {
  const secret = Buffer.from('shared');
  const md5 = (...parts: Buffer[]): Buffer => createHash('md5').update(Buffer.concat(parts)).digest();
  const socket = createSocket('udp4', (packet, from) => {
    const authenticator = packet.subarray(4, 20);
    let at = 20;
    while (packet[at] !== 2) at += packet.readUint8(at + 1);
    const sent = Buffer.from(
      md5(secret, authenticator).map((byte, index) => byte ^ packet.readUint8(at + 2 + index)),
    );
    const head = Buffer.of(
      sent.toString().replaceAll('\0', '') === password ? 2 : 3,
      packet.readUint8(1),
      0,
      20,
    );
    socket.send([head, md5(head, authenticator, secret)], from.port, from.address);
  });
  await once(socket.bind(0, '127.0.0.1'), 'listening');
  const config = { host: '127.0.0.1', port: socket.address().port, secret: secret.toString() };
  return { config, [Symbol.asyncDispose]: async () => void socket.close() };
}

/** GitHub. Ada is in the team `ops` of `acme`. */
export async function startGithub(token: string): Promise<DirectoryStandIn> {
  const organization = { id: 7, login: 'acme' };
  const responses: Record<string, unknown> = {
    '/user': { login: 'ada' },
    '/user/orgs': [organization],
    '/user/teams': [{ name: 'ops', slug: 'ops', organization }],
  };
  const server = await startHttpStandIn(({ url, headers }) =>
    headers.authorization === `Bearer ${token}`
      ? [200, responses[url.pathname]]
      : [401, { message: 'Bad credentials' }],
  );
  return { ...server, config: { organization: 'acme', organization_id: 7, base_url: server.address } };
}

/** Signs the certificate of Okta's stand-in. The plugin must trust it. */
export const oktaAuthority: CertificateAuthority = createCertificateAuthority();

/** Okta. With `verify`, Ada has a second factor, and that function returns the response to its verification. */
export async function startOkta(
  password: string,
  verify?: (code: string | undefined) => StandInResponse,
): Promise<DirectoryStandIn> {
  const factors = ['push', 'token:software:totp'].map(factorType => ({
    id: 'factor',
    factorType,
    provider: 'OKTA',
  }));
  const server = await startHttpStandIn(({ url, body }) => {
    const sent = JSON.parse(body) as { password?: string; passCode?: string };
    if (verify && url.pathname.endsWith('/verify')) return verify(sent.passCode);
    if (sent.password !== password)
      return [401, { errorCode: 'E0000004', errorSummary: 'Authentication failed' }];
    return [200, { status: verify ? 'MFA_REQUIRED' : 'SUCCESS', _embedded: { factors } }];
  }, oktaAuthority.issue());
  // The plugin joins the two to https://127.0.0.1:port.
  return { ...server, config: { org_name: '127', base_url: `0.0.1:${new URL(server.address).port}` } };
}
