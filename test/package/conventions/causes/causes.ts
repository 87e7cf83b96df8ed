import { once } from 'node:events';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import type { Transport } from '../../../../src/http/transport.ts';
import { nodeTransport } from '../../../../src/node/index.ts';
import { createCertificateAuthority, type IssuedCertificate } from '../../../servers/index.ts';
import { failureOf } from '../../../support/failure.ts';
import { responseOf } from '../../../support/response-of.ts';
import { allowAll, members, type Site } from './site.ts';

/** What a job can depend on, and a cause takes away. */
export type Need = 'network' | 'token' | 'capability' | 'unsealed' | 'clock not ahead' | 'clock not behind';

export const usualNeeds: readonly Need[] = ['network', 'token', 'capability', 'unsealed'];

export interface Cause {
  readonly breaks: Need;
  /** Matches a message that names this cause. */
  readonly named: RegExp;
  begin(site: Site): unknown;
  end(site: Site): unknown;
}

const authority = createCertificateAuthority();
const monthMs = 30 * 86_400_000;

export const causes: Readonly<Record<string, Cause>> = {
  'an untrusted CA': onNetwork(
    /certificate is not trusted/,
    await failingHandshake(createCertificateAuthority('another CA').issue()),
  ),
  'an expired certificate': onNetwork(
    /certificate has expired/,
    await failingHandshake(authority.issue({ notAfter: new Date(Date.now() - 60_000) })),
  ),
  'a wrong host name': onNetwork(
    /certificate is for another name/,
    await failingHandshake(authority.issue({ dnsNames: ['other.example'], ipAddresses: [] })),
  ),
  'http:// for https://': onNetwork(/must begin with https:/, async () =>
    responseOf(400, 'Client sent an HTTP request to an HTTPS server.\n'),
  ),
  "a gateway's 403": onNetwork(/403.*(?:gateway|proxy)/, async () => ({
    ...responseOf(403, '<html><h1>403 Forbidden</h1></html>'),
    header: name => (name === 'content-type' ? 'text/html' : undefined),
  })),
  'an expired token': {
    breaks: 'token',
    named: /permission denied|invalid (?:token|accessor)|token.* (?:expired|is invalid|was rejected)/,
    async begin(site) {
      await site.root.write('auth/token/renew', { token: site.token, increment: '1s' });
      await site.sleep(2000);
    },
    end: site => site.issueToken(),
  },
  'a missing capability': {
    breaks: 'capability',
    named:
      /permission denied|token (?:lacks|needs)|(?:lacks|lost its) permission|may change none|policies grant access/,
    begin: site => setPolicy(site, 'path "other" { capabilities = ["read"] }'),
    end: site => setPolicy(site, allowAll),
  },
  'a sealed cluster': {
    breaks: 'unsealed',
    named: /\bsealed\b(?!['"]?: false)/i,
    begin: ({ fake }) => members.map(id => fake.seal(id)),
    async end(site) {
      for (const id of members) await site.unseal(id);
      await site.sleep(30_000);
    },
  },
  'a clock that jumps ahead': clockJump(monthMs),
  'a clock that jumps back': clockJump(-monthMs),
};

function onNetwork(named: RegExp, network: Transport): Cause {
  return {
    breaks: 'network',
    named,
    begin: site => Object.assign(site, { network }),
    end: site => Object.assign(site, { network: site.fake.transport }),
  };
}

/** Replays the error that the Node transport throws for a server with this certificate. */
async function failingHandshake({
  certificatePem: cert,
  keyPem: key,
}: IssuedCertificate): Promise<Transport> {
  await using server = createServer({ cert, key }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const origin = `https://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const send = nodeTransport({ tls: { ca: authority.caPem } });
  const error = await failureOf(send({ method: 'GET', origin, path: '/v1/sys/health', headers: {} }));
  return () => Promise.reject(error);
}

async function setPolicy(site: Site, policy: string): Promise<void> {
  await site.root.write('sys/policies/acl/job', { policy });
  await site.sleep(200); // The standbys lag behind.
}

/** Only the client's wall clock jumps. The correction is a jump the other way. */
function clockJump(byMs: number): Cause {
  return {
    breaks: byMs > 0 ? 'clock not ahead' : 'clock not behind',
    named: /clock/,
    begin: ({ clock }) => clock.sleepMachine(byMs),
    end: ({ clock }) => clock.sleepMachine(-byMs),
  };
}
