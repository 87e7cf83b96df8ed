/**
 * A row is a list of assignments, on top of `VAULT_ADDR=$plain VAULT_TOKEN=$token`. `$name` is a value of testbed.ts or
 * stand-ins.ts, `<file` is a file's text, and certificates.sh writes the files. On OpenBao, `VAULT_` becomes `BAO_`
 * unless the row has a `BAO_` variable of its own. `SYSTEM_CA` is no variable of either client: operations.ts makes
 * that file the system's store, in a private mount namespace. `-name=value` is a flag of the command, which program.ts
 * passes to `fromEnv`.
 */
import type { Flavor } from '../../../servers/index.ts';
import type { Outcome } from './operations.ts';
import type { Operation } from './program.ts';

/** The outcome of all operations, or of those that do not work. */
export type Outcomes = Outcome | Partial<Record<Operation, Outcome>>;

export interface Expected {
  readonly command: Outcomes;
  readonly commandMayFail?: Operation;
  readonly package: Outcomes;
  /** Every error of the package matches this, so that a row cannot fail for another reason. */
  readonly error?: RegExp;
  /** The words with which docs/from-cli.md names a deliberate difference. */
  readonly difference?: string;
}

const works: Expected = { command: 'works', package: 'works' };
const onlyPackage: Expected = { command: 'fails', package: 'works' };
const fails = (error: RegExp, outcomes: Outcomes = 'fails'): Expected => ({
  command: outcomes,
  package: outcomes,
  error,
});
const onlyCommand = (difference: string, error: RegExp): Expected => ({
  ...fails(error),
  command: 'works',
  difference,
});
const rejected = (name: string): Expected =>
  onlyCommand(`\`VAULT_${name}\``, new RegExp(`INVALID_INPUT.*_${name}`));
const optionWins = 'always wins over a variable';
const ignored: Expected = { ...works, difference: "the command's output or a server are ignored" };
const untrusted: Expected = fails(/certificate/);
/** A login is the one operation that needs no token. */
const onlyLogin: Outcomes = {
  read: 'fails',
  write: 'fails',
  list: 'fails',
  revoke: 'fails',
  snapshot: 'fails',
};
const onlySnapshot: Outcomes = { ...onlyLogin, login: 'fails', snapshot: 'works' };
const noSnapshot: Outcomes = { snapshot: 'fails' };
/** The command takes an empty 200 for the success of any write. */
const emptySuccess: Outcomes = {
  ...onlyLogin,
  write: 'false success',
  login: 'false success',
  revoke: 'false success',
};
const denied: Expected = fails(/403/, onlyLogin);

const tls = 'VAULT_ADDR=$tls';
const named = 'VAULT_ADDR=$named VAULT_CACERT=root.pem';
const mtls = 'VAULT_ADDR=$mtls VAULT_CACERT=root.pem';
const client = (certificate: string, key: string): string =>
  `${mtls} VAULT_CLIENT_CERT=${certificate} VAULT_CLIENT_KEY=${key}`;
/** Nothing listens there, so only a proxy leads to the server. */
const proxied = 'VAULT_ADDR=https://$dead VAULT_CACERT=root.pem';
/** `HTTP_PROXY` never applies to loopback. 0.0.0.0 does not count as loopback, although Linux connects there. */
const remote = (scheme: string, name: string): string => `VAULT_ADDR=${scheme}://0.0.0.0:$${name}.port`;
const behindProxy = 'HTTPS_PROXY=$proxy -address=https://0.0.0.0:$dead.port -tls-server-name=localhost';

export function rowsOf({ product }: Flavor): Record<string, Record<string, Expected>> {
  const isBao = product === 'openbao';
  const onlyNamedCa = isBao ? onlyCommand('trusts only the named CA', /certificate/) : untrusted;
  return {
    addresses: {
      'VAULT_ADDR=$plain': works,
      'VAULT_ADDR=$plain/': works,
      'VAULT_ADDR=http://localhost:$plain.port': works,
      'VAULT_ADDR=$socket': works,
      'VAULT_ADDR=unix://socket': works,
      'VAULT_ADDR=unix://./folder/../socket': works,
      'VAULT_ADDR=https://ada:p%40ss@$needsBasic VAULT_CACERT=root.pem': works,
      'VAULT_ADDR=https://ada:p@ss@$needsBasic SSL_CERT_FILE=root.pem': works,
      'VAULT_ADDR=https://ada:sesame@$needsBasic VAULT_CACERT=root.pem': fails(
        /^(?!.*sesame).*401.*wrong password/,
      ),
      'VAULT_ADDR=http://$dead': fails(/ECONNREFUSED/),
      'VAULT_ADDR=http://127.0.0.1:$tls.port': fails(/https/i),
      'VAULT_ADDR=http://$dead VAULT_AGENT_ADDR=$agent': works,
      'VAULT_ADDR=http://$dead BAO_ADDR=$plain': isBao ? works : onlyPackage,
      'VAULT_ADDR=$redirectToTls VAULT_CACERT=root.pem': {
        ...onlyCommand('redirect to `https`', /redirect/),
        command: noSnapshot,
      },
    },
    tokens: {
      'VAULT_TOKEN=wrong': denied,
      'BAO_TOKEN=wrong': isBao ? denied : { ...denied, command: 'works', difference: '`BAO_`' },
      'VAULT_TOKEN= VAULT_TOKEN_PATH=logged-in/.vault-token': isBao
        ? works
        : { ...works, command: onlyLogin },
      'VAULT_TOKEN= HOME=$PWD/logged-in': { ...denied, command: 'works', difference: '`~/.vault-token`' },
      'VAULT_TOKEN= VAULT_CONFIG_PATH=helper.hcl': {
        ...denied,
        command: 'works',
        difference: '`VAULT_CONFIG_PATH`',
      },
    },
    requests: {
      'VAULT_NAMESPACE=team': isBao
        ? { ...works, command: noSnapshot }
        : { ...onlyCommand('`VAULT_NAMESPACE`', /namespace/), package: onlySnapshot },
      'VAULT_NAMESPACE=root': isBao ? { ...works, command: noSnapshot } : works,
      'VAULT_NAMESPACE=/': works,
      'VAULT_ADDR=$needsHeader': fails(/403/),
      'VAULT_ADDR=$needsHeader VAULT_HEADERS={"X-Gate":"open"}': isBao ? onlyPackage : works,
      'VAULT_ADDR=$slow VAULT_CLIENT_TIMEOUT=1 VAULT_MAX_RETRIES=0': fails(/TIMEOUT/, onlySnapshot),
      'VAULT_ADDR=$manyCookies': works,
      'VAULT_CLIENT_TIMEOUT=1m30s': works,
      'VAULT_CLIENT_TIMEOUT=0': works,
      'VAULT_ADDR=$sealedOnce VAULT_MAX_RETRIES=3': {
        ...onlyCommand('`SEALED`', /SEALED/),
        package: onlySnapshot,
      },
      'VAULT_ADDR=$leaderlessOnce VAULT_MAX_RETRIES=0': fails(/NO_ACTIVE_NODE/, onlySnapshot),
      'VAULT_ADDR=$leaderlessThrice VAULT_MAX_RETRIES=3': works,
      'VAULT_MAX_RETRIES=-1': fails(/_MAX_RETRIES/),
      'VAULT_MAX_RETRIES=1000': works,
      'VAULT_SRV_LOOKUP=false VAULT_DISABLE_REDIRECTS=false VAULT_CACERT= VAULT_NAMESPACE=': works,
    },
    'rejected variables': {
      // The command prints wrapping tokens in place of the data.
      'VAULT_WRAP_TTL=1m': {
        ...rejected('WRAP_TTL'),
        command: { read: 'false success', list: 'false success', login: 'fails' },
      },
      'VAULT_MFA=totp:123456': rejected('MFA'),
      'VAULT_RATE_LIMIT=100:100': rejected('RATE_LIMIT'),
      // The address has a port, so the command sends no DNS query.
      'VAULT_SRV_LOOKUP=true': rejected('SRV_LOOKUP'),
      'VAULT_DISABLE_REDIRECTS=true': rejected('DISABLE_REDIRECTS'),
    },
    'ignored variables': {
      'VAULT_FORMAT=yaml': ignored,
      'VAULT_DETAILED=true': ignored,
      'VAULT_CLI_NO_COLOR=1': ignored,
      'VAULT_LOG_LEVEL=trace': ignored,
      'VAULT_LOG_FORMAT=json': ignored,
      'VAULT_CLUSTER_ADDR=https://$dead': ignored,
      'VAULT_REDIRECT_ADDR=https://$dead': ignored,
      'VAULT_LICENSE=none': ignored,
      'VAULT_LICENSE_PATH=missing': ignored,
    },
    CAs: {
      [tls]: untrusted,
      [`${tls} VAULT_CACERT=root.pem`]: works,
      [`${tls} VAULT_CACERT=intermediate.pem`]: works,
      [`${tls} VAULT_CACERT=server.pem`]: works,
      [`${tls} VAULT_CACERT=server-chain.pem`]: works,
      [`${tls} VAULT_CACERT=sibling.pem`]: untrusted,
      [`${tls} VAULT_CACERT=bundle.pem`]: works,
      [`${tls} VAULT_CACERT=expired-and-renewed-root.pem`]: works,
      [`${tls} VAULT_CACERT=damaged-and-root.pem`]: works,
      [`${tls} VAULT_CACERT=root-with-text.pem`]: works,
      [`${tls} VAULT_CACERT=root-with-key.pem`]: works,
      [`${tls} VAULT_CACERT=root-crlf.pem`]: works,
      [`${tls} VAULT_CACERT=root-unwrapped.pem`]: works,
      [`${tls} VAULT_CACERT=root.der`]: onlyPackage,
      [`${tls} VAULT_CACERT=empty.pem`]: fails(/_CACERT/),
      [`${tls} VAULT_CACERT=missing.pem`]: fails(/_CACERT/),
      [`${tls} VAULT_CACERT_BYTES=<intermediate.pem`]: works,
      [`${tls} VAULT_CAPATH=folder`]: works,
      [`${tls} VAULT_CAPATH=root.pem`]: works,
      [`${tls} VAULT_CAPATH=mounted`]: onlyPackage,
      [`${tls} VAULT_CACERT=sibling.pem VAULT_CACERT_BYTES=<root.pem`]: untrusted,
      [`${tls} VAULT_CACERT=sibling.pem VAULT_CAPATH=folder`]: isBao
        ? onlyCommand('`VAULT_CAPATH`', /certificate/)
        : untrusted,
      [`${tls} VAULT_CACERT_BYTES=<sibling.pem VAULT_CAPATH=folder`]: works,
      [`${tls} VAULT_CACERT_BYTES=<root.pem VAULT_CAPATH=sibling.pem`]: onlyPackage,
      [`${tls} SSL_CERT_FILE=root.pem`]: works,
      [`${tls} SSL_CERT_FILE=intermediate.pem`]: works,
      [`${tls} SSL_CERT_FILE=missing.pem`]: fails(/not trusted.*SSL_CERT_FILE/),
      [`${tls} SSL_CERT_FILE=missing.pem NODE_EXTRA_CA_CERTS=root.pem`]: onlyPackage,
      [`${tls} SSL_CERT_FILE=root.pem VAULT_CACERT=sibling.pem`]: onlyNamedCa,
      [`${tls} SSL_CERT_DIR=missing:folder/nested`]: works,
      [`${tls} SSL_CERT_DIR=folder`]: untrusted,
      [`${tls} SYSTEM_CA=root.pem`]: works,
      [`${tls} SYSTEM_CA=unrelated.pem`]: untrusted,
      [`${tls} SYSTEM_CA=root.pem VAULT_CACERT=sibling.pem`]: onlyNamedCa,
      [`${tls} SYSTEM_CA=root.pem SSL_CERT_FILE=missing.pem`]: works,
      [`${tls} SYSTEM_CA=root.pem SSL_CERT_FILE=unrelated.pem SSL_CERT_DIR=folder`]: untrusted,
      'VAULT_ADDR=$mtls SYSTEM_CA=root.pem VAULT_CLIENT_CERT=client.pem VAULT_CLIENT_KEY=client.key': works,
      [`${tls} SSL_CERT_FILE=root.pem NODE_OPTIONS=--use-openssl-ca`]: works,
      [`${tls} VAULT_SKIP_VERIFY=true`]: works,
      [`${tls} VAULT_SKIP_VERIFY=1 VAULT_CACERT=sibling.pem`]: works,
      [`${tls} VAULT_SKIP_VERIFY=false`]: untrusted,
      [`${tls} VAULT_SKIP_VERIFY=yes`]: fails(/_SKIP_VERIFY/),
      'VAULT_ADDR=$leafOnly VAULT_CACERT=intermediate.pem': works,
      'VAULT_ADDR=$leafOnly VAULT_CACERT=root.pem': untrusted,
      'VAULT_ADDR=$selfSigned VAULT_CACERT=self-signed.pem': works,
      'VAULT_ADDR=$expired VAULT_CACERT=expired-chain.pem': fails(/expired/i),
    },
    'server names': {
      [named]: untrusted,
      [`${named} VAULT_TLS_SERVER_NAME=vault.test`]: works,
      [`${named} VAULT_TLS_SERVER_NAME=vault.test.`]: works,
      [`${named} VAULT_TLS_SERVER_NAME=One.Nodes.test`]: works,
      [`${named} VAULT_TLS_SERVER_NAME=vault-0.vault-internal`]: works,
      [`${named} VAULT_TLS_SERVER_NAME=a.vault-0.vault-internal`]: untrusted,
      [`${named} VAULT_TLS_SERVER_NAME=other.test`]: untrusted,
      [`${remote('https', 'tls')} VAULT_CACERT=root.pem VAULT_TLS_SERVER_NAME=127.0.0.1`]: works,
      [`${tls} VAULT_CACERT=root.pem VAULT_TLS_SERVER_NAME=127.0.0.2`]: untrusted,
      [`${tls} VAULT_CACERT_BYTES=<root.pem VAULT_TLS_SERVER_NAME=localhost`]: works,
    },
    'client certificates': {
      [mtls]: fails(/client certificate/),
      [client('client.pem', 'client.key')]: works,
      [client('client.pem', 'client-sec1.key')]: works,
      [client('rsa.pem', 'rsa-pkcs1.key')]: works,
      [client('ed25519.pem', 'ed25519.key')]: works,
      [client('combined.pem', 'combined.pem')]: works,
      [client('indirect-chain.pem', 'indirect.key')]: works,
      [client('mounted/client.pem', 'mounted/client.key')]: works,
      [client('stranger.pem', 'stranger.key')]: fails(/client certificate/),
      [client('client.pem', 'stranger.key')]: fails(/_CLIENT_/),
      [client('client.pem', 'client-encrypted.key')]: fails(/_CLIENT_KEY/),
      [client('combined.pem', '')]: fails(/_CLIENT_KEY/),
      [`${mtls} VAULT_CLIENT_CERT_BYTES=<client.pem VAULT_CLIENT_KEY_BYTES=<client.key`]: isBao
        ? works
        : onlyPackage,
      [`${tls} VAULT_CACERT=root.pem VAULT_CLIENT_CERT=expired.pem VAULT_CLIENT_KEY=expired.key`]: works,
    },
    proxies: {
      'VAULT_ADDR=http://$dead VAULT_HTTP_PROXY=$proxy': works,
      [`${proxied} VAULT_PROXY_ADDR=$proxy VAULT_HTTP_PROXY=http://$dead NO_PROXY=*`]: works,
      [`${proxied} VAULT_PROXY_ADDR=$passwordProxy`]: works,
      [`${proxied} VAULT_PROXY_ADDR=$tlsProxy`]: works,
      'VAULT_ADDR=https://$dead SYSTEM_CA=root.pem VAULT_PROXY_ADDR=$tlsProxy': works,
      'VAULT_HTTP_PROXY=socks5://$ssh': works,
      [`${tls} SYSTEM_CA=root.pem VAULT_PROXY_ADDR=socks5://$ssh`]: works,
      // The SSH server permits this port only by name, so a client that resolves the name itself fails.
      'VAULT_ADDR=http://localhost:$proxy.port VAULT_PROXY_ADDR=socks5://$ssh': works,
      'VAULT_ADDR=http://localhost:$proxy.port VAULT_PROXY_ADDR=socks5h://$ssh': works,
      'VAULT_ADDR=$proxy VAULT_PROXY_ADDR=socks5://$ssh': fails(/the proxy .* closed the connection/),
      'VAULT_PROXY_ADDR=socks5://$dead': fails(/the proxy .* cannot be reached/),
      [`${proxied} VAULT_PROXY_ADDR=socks5://ada:p%40ss@$socksProxy`]: works,
      [`${proxied} VAULT_PROXY_ADDR=socks5://ada:wrong@$socksProxy`]: fails(/rejected the user name/),
      [`${remote('https', 'dead')} VAULT_SKIP_VERIFY=true HTTPS_PROXY=socks5://ada:p%40ss@$socksProxy`]:
        works,
      'VAULT_ADDR=https://$dead VAULT_SKIP_VERIFY=true VAULT_PROXY_ADDR=$tlsProxy': works,
      'VAULT_ADDR=https://$dead VAULT_CACERT=intermediate.pem VAULT_PROXY_ADDR=$tlsProxy': works,
      [`${remote('https', 'dead')} VAULT_SKIP_VERIFY=true HTTPS_PROXY=$proxy`]: works,
      [`${remote('http', 'dead')} http_proxy=127.0.0.1:$proxy.port`]: works,
      [`${remote('http', 'plain')} HTTP_PROXY=$dead`]: fails(/proxy/),
      [`${remote('http', 'plain')} HTTP_PROXY=$dead NO_PROXY=.test,0.0.0.0/8`]: works,
      'HTTP_PROXY=$dead': works,
    },
    // Only the right server, route and identity make a row work: the others are dead, or are rejected.
    flags: {
      'VAULT_ADDR= -address=$plain': works,
      'VAULT_ADDR=http://$dead BAO_ADDR=http://$dead -address=$plain': works,
      '-address=http://$dead': fails(/ECONNREFUSED/),
      'VAULT_AGENT_ADDR=http://$dead -address=$plain': {
        ...onlyPackage,
        difference: optionWins,
      },
      'VAULT_TOKEN=wrong VAULT_ADDR=http://$dead -address=$plain': denied,
      'VAULT_ADDR=https://ada:p%40ss@$dead -address=https://$needsBasic -ca-cert=root.pem': fails(/401/),
      '-address=https://ada:p%40ss@$needsBasic -ca-cert=root.pem': works,
      'HTTP_PROXY=$proxy -address=http://0.0.0.0:$dead.port': works,
      [`${remote('http', 'dead')} HTTP_PROXY=$dead -address=$plain`]: works,
      'HTTP_PROXY=$dead NO_PROXY=0.0.0.0 -address=http://0.0.0.0:$plain.port': works,
      [`${behindProxy} VAULT_CACERT=unrelated.pem -ca-cert=root.pem`]: works,
      [`${behindProxy} SYSTEM_CA=root.pem VAULT_TLS_SERVER_NAME=other.test`]: works,
      'SYSTEM_CA=root.pem -address=$tls': works,
      'SYSTEM_CA=root.pem -address=$tls -ca-cert=sibling.pem': onlyNamedCa,
      'SYSTEM_CA=root.pem -address=$mtls -client-cert=client.pem -client-key=client.key': works,
      [`${tls} VAULT_CACERT=root.pem -ca-cert=sibling.pem`]: untrusted,
      [`${tls} VAULT_CACERT_BYTES=<root.pem -ca-cert=sibling.pem`]: untrusted,
      [`${tls} VAULT_CAPATH=folder -ca-cert=sibling.pem`]: isBao
        ? onlyCommand(optionWins, /certificate/)
        : untrusted,
      [`${tls} VAULT_CACERT=missing.pem -ca-cert=root.pem`]: {
        ...onlyPackage,
        difference: optionWins,
      },
      [`${tls} VAULT_SKIP_VERIFY=true -ca-cert=sibling.pem`]: works,
      [`${tls} VAULT_SKIP_VERIFY=true -tls-skip-verify=false`]: onlyCommand(optionWins, /certificate/),
      [`${client('client.pem', 'client.key')} VAULT_CACERT=unrelated.pem -ca-cert=root.pem`]: works,
      [`${client('stranger.pem', 'stranger.key')} -client-cert=client.pem -client-key=client.key`]: works,
      [`${client('client.pem', 'client.key')} -client-cert=stranger.pem -client-key=stranger.key`]:
        fails(/client certificate/),
      'VAULT_HEADERS={"X-Gate":"shut"} -address=$needsHeader -header=X-Gate=open': isBao
        ? works
        : { ...onlyPackage, difference: optionWins },
      'VAULT_NAMESPACE=other -namespace=': works,
      ...(isBao && { 'VAULT_NAMESPACE=other -namespace=team': { ...works, command: noSnapshot } }),
    },
    gateways: {
      ...gateway('Caddy', { ...fails(/PROTOCOL|NO_ACTIVE_NODE/), command: emptySuccess }, fails(/502/)),
      ...gateway('Traefik', fails(/404/), fails(/502/)),
      ...gateway('nginx', fails(/40[45]/), fails(/502/)),
      ...gateway('HAProxy', fails(/503/), fails(/503/)),
    },
    'three nodes': {
      'VAULT_ADDR=$standby': isBao
        ? { ...onlyCommand('only a standby', /is a standby/), package: noSnapshot }
        : fails(/is a standby/, noSnapshot),
      // `vault` saves a snapshot only if the balancer happens to choose the leader.
      'VAULT_ADDR=$roundRobin': isBao ? works : { ...works, commandMayFail: 'snapshot' },
    },
  };
}

function gateway(name: string, withoutRoute: Expected, deadBackend: Expected): Record<string, Expected> {
  return {
    [`VAULT_ADDR=$${name}.healthy`]: works,
    [`VAULT_ADDR=$${name}.withPrefix`]: works,
    [`VAULT_ADDR=$${name}.withoutRoute`]: withoutRoute,
    [`VAULT_ADDR=$${name}.deadBackend`]: deadBackend,
  };
}
