import { appRole, isVaultError, openSession, VaultClient } from '@org/vault-lifecycle';

interface Env {
  readonly VAULT_ADDR: string;
  readonly VAULT_ROLE_ID: string;
  readonly VAULT_SECRET_ID: string;
}

// Timers and connections end with the request that created them. So keep the key, and not the session.
let cached: { key: CryptoKey; untilMs: number } | undefined;
// Five rejected logins lock the role. A new secret_id starts new instances.
let rejection: unknown;

async function webhookKey(env: Env): Promise<CryptoKey> {
  if (cached !== undefined && Date.now() < cached.untilMs) return cached.key;
  if (rejection) throw rejection;
  const vault = new VaultClient({ address: env.VAULT_ADDR, timeoutMs: 5000, retry: { forMs: 5000 } });
  const login = appRole({ roleId: env.VAULT_ROLE_ID, secretId: env.VAULT_SECRET_ID });
  const session = await openSession(vault, login, { openWithinMs: 10_000 });
  try {
    const { data } = await session.vault.kv('secret').get<{ key: string }>('webhook');
    const bytes = new TextEncoder().encode(data.key);
    const key = await crypto.subtle.importKey('raw', bytes, { name: 'HMAC', hash: 'SHA-256' }, false, [
      'verify',
    ]);
    cached = { key, untilMs: Date.now() + 60_000 };
    return key;
  } finally {
    await session.close();
  }
}

export default {
  async fetch(request: Request, env: Env): Promise<Response> {
    const hex = request.headers.get('x-signature') ?? '';
    if (!/^[\da-f]{64}$/.test(hex)) return new Response(null, { status: 401 });
    const signature = Uint8Array.from(hex.match(/../g) ?? [], byte => Number.parseInt(byte, 16));
    try {
      const valid = await crypto.subtle.verify(
        'HMAC',
        await webhookKey(env),
        signature,
        await request.arrayBuffer(),
      );
      return new Response(null, { status: valid ? 204 : 401 });
    } catch (error) {
      if (isVaultError(error, 'CREDENTIALS_REJECTED')) rejection = error;
      console.error(String(error));
      return new Response(null, { status: 503 });
    }
  },
};
