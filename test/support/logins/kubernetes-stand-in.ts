import { createCertificateAuthority } from '../../servers/certificate-authority.ts';
import { type HttpStandIn, startHttpStandIn } from './http-stand-in.ts';
import { jwtIssuer } from './jwt-issuer.ts';

export interface KubernetesStandIn extends HttpStandIn {
  /** The body for `auth/<mount>/config`, on real servers and on the fake. */
  readonly config: Readonly<Record<string, unknown>>;
  /** Returns a token of a service account, with the audience `vault`. Default: `app` in `default`. */
  token(account?: { readonly name?: string; readonly namespace?: string }): string;
}

/** Starts the TokenReview API on loopback. It confirms the tokens that it has issued, and no others. */
export async function startKubernetes(): Promise<KubernetesStandIn> {
  const issuer = jwtIssuer();
  const users = new Map<string, object>();
  const server = await startHttpStandIn(({ url, body }) => {
    if (url.pathname !== '/apis/authentication.k8s.io/v1/tokenreviews') return [404, {}];
    const user = users.get((JSON.parse(body) as { spec: { token: string } }).spec.token);
    return [201, { status: { authenticated: user !== undefined, user, audiences: ['vault'] } }];
  });
  return {
    ...server,
    config: {
      kubernetes_host: server.address,
      // The server must not use the service account of the machine that runs the tests. OpenBao then requires a CA.
      disable_local_ca_jwt: true,
      kubernetes_ca_cert: createCertificateAuthority().caPem,
      pem_keys: [issuer.publicPem],
    },
    token({ name = 'app', namespace = 'default' } = {}) {
      const [username, uid] = [`system:serviceaccount:${namespace}:${name}`, `uid-${namespace}-${name}`];
      const token = issuer.sign({
        sub: username,
        aud: ['vault'],
        'kubernetes.io': { namespace, serviceaccount: { name, uid } },
      });
      users.set(token, { username, uid });
      return token;
    },
  };
}
