/** OpenBao's direct and device callback modes, in which the client polls the server for the result. */
import { eitherSignal } from '../../core/either-signal.ts';
import type { AuthInfo } from '../../core/envelope.ts';
import { isVaultError, type VaultError } from '../../core/errors.ts';
import { productOf } from '../../core/product.ts';
import { waitAtMost } from '../../core/wait.ts';
import type { ResponseErrorFields } from '../../http/errors/error-from-response.ts';
import type { LoginContext } from '../../session/methods/auth-method.ts';
import { anonymous } from '../../session/methods/send-login.ts';
import { type LinkRequest, requestLink } from './oidc-link.ts';
import { oidcFailure } from './oidc-listener.ts';

interface PolledLogin {
  readonly mount: string;
  readonly body: LinkRequest;
  readonly timeoutMs: number;
  /** Shows the link and the code. The promise only reports a failure. */
  prompt(link: string, userCode: string | undefined): Promise<never>;
}

interface Started {
  readonly link: string;
  readonly userCode: string | undefined;
  readonly state: string;
  readonly intervalMs: number;
}

/** Both are from RFC 8628. */
const [defaultIntervalMs, slowDownMs] = [5000, 5000];

/**
 * The poll at the deadline comes early, so a provider may reject it without saying whether the user has logged in. One
 * more then follows within this time, which fits into the method's `loginMs`.
 */
const maxOvertimeMs = 20_000;

export async function loginByPolling(context: LoginContext, login: PolledLogin): Promise<AuthInfo> {
  const { clock } = context;
  const started = await start(context, login);
  const deadlineMs = clock.monotonicMs() + login.timeoutMs;
  const prompted = login.prompt(started.link, started.userCode);
  let { intervalMs } = started;
  let outage: VaultError | undefined;
  let isOvertime = false;
  for (;;) {
    const leftMs = Math.max(deadlineMs + (isOvertime ? maxOvertimeMs : 0) - clock.monotonicMs(), 0);
    const isLast = isOvertime || leftMs <= intervalMs;
    // The deadline and `closing` end only this wait, because a poll in flight may carry the token.
    const { signal, unsubscribe } = eitherSignal(context.signal, context.closing);
    const wait = { clock, signal, where: 'oidc' };
    await waitAtMost(Math.min(intervalMs, leftMs), prompted, wait).finally(unsubscribe);
    try {
      return await poll(context, login, started.state);
    } catch (error) {
      if (context.signal.aborted || !isVaultError(error) || error.code === 'APPROVAL_PENDING') throw error;
      const reason = (error as Partial<ResponseErrorFields>).errors?.[0];
      if (reason === 'slow_down') intervalMs += slowDownMs;
      else if (reason !== 'authorization_pending' && !error.retryable)
        throw oidcFailure(error.message + describeOutage(outage), error);
      outage = error.retryable ? error : undefined;
      if (!isLast) continue;
      if (isOvertime || reason !== 'slow_down') {
        const problem = `nobody completed the login within ${login.timeoutMs} ms; the link or code may last longer, so raise "timeoutMs" to wait for it`;
        const uri = new URL(started.link).searchParams.get('redirect_uri')?.replace(/\p{C}/gu, '');
        const other = uri
          ? `. If the browser has shown an error, check the role and the redirect URI ${uri}`
          : '';
        throw oidcFailure(problem + other + describeOutage(outage), outage);
      }
      isOvertime = true;
    }
  }
}

/** The server forgets a login when the provider fails, so the next error alone would hide the cause. */
function describeOutage(outage: VaultError | undefined): string {
  return outage ? `; the previous poll failed with ${outage.message}` : '';
}

async function start(context: LoginContext, { mount, body }: PolledLogin): Promise<Started> {
  try {
    const { url, state, poll_interval, user_code } = await requestLink(context, mount, body);
    if (!url || !state) {
      throw oidcFailure(
        'the server returned no web link with a state to poll; "callbackMode" must match the callback_mode of the role',
      );
    }
    const seconds = Number(poll_interval);
    const userCode = (user_code || url.searchParams.get('user_code'))?.replace(/\p{C}/gu, '');
    return { link: url.href, userCode, state, intervalMs: seconds >= 1 ? seconds * 1000 : defaultIntervalMs };
  } catch (error) {
    if (!isVaultError(error, 'LOGIN_FAILED') && !isVaultError(error, 'INVALID_REQUEST')) throw error;
    if (!(await isKnownAsVault(context))) throw error;
    throw oidcFailure(
      'only OpenBao has the direct and device modes, and this server is Vault; omit "callbackMode", and forward the callback port, as with "ssh -L 8250:127.0.0.1:8250"',
      error,
    );
  }
}

/** This only improves the error of a login, which a failure here must not replace. */
async function isKnownAsVault({ vault, signal }: LoginContext): Promise<boolean> {
  const reply = await vault
    .send({ route: 'GET /sys/health', accept: () => true, needs: ['version'], signal })
    .catch(() => undefined);
  const { version, enterprise } = (reply?.body ?? {}) as { version?: string; enterprise?: boolean };
  return version !== undefined && productOf({ version, enterprise }) === 'vault';
}

async function poll(
  { vault, signal }: LoginContext,
  { mount, body }: PolledLogin,
  state: string,
): Promise<AuthInfo> {
  const reply = await vault.send({
    route: 'POST /auth/{+oidc}/oidc/poll',
    params: { oidc: mount },
    body: { state, client_nonce: body.client_nonce },
    needs: ['auth.client_token'],
    authority: anonymous,
    repeat: 'unsent',
    methodName: 'oidc login',
    signal,
  });
  return (reply.body as { auth: AuthInfo }).auth;
}
