import { checkTimeLimit } from '../../../core/check-number.ts';
import { type Clock, systemClock } from '../../../core/clock.ts';
import { isVaultError, type VaultError } from '../../../core/errors.ts';
import { abortedError } from '../../../core/on-abort.ts';
import { propertiesOf } from '../../../core/properties-of.ts';
import { sleep } from '../../../core/wait.ts';
import { type Connection, checkName, connectionOf, type KubernetesKeyStoreOptions } from './connection.ts';
import { type ApiResponse, networkError, responseError } from './errors.ts';

/** The parts of a Kubernetes secret that are used here. */
export interface SecretObject {
  readonly metadata?: { readonly uid?: string; readonly annotations?: Readonly<Record<string, string>> };
  /** The values are base64. */
  readonly data?: Readonly<Record<string, string>>;
}

const methods = { get: 'GET', create: 'POST', patch: 'PATCH' } as const;

interface Request {
  /** The verb as an RBAC role spells it. */
  readonly verb: keyof typeof methods;
  readonly body?: object;
  readonly dryRun?: boolean;
  readonly signal?: AbortSignal | undefined;
}

/** The delays between the attempts of one request. Together they outlast a restart of the API server. */
const retryDelaysMs = [500, 1000, 2000, 4000, 8000];

/**
 * The requests for one Kubernetes secret. Each is safe to retry, because a second `create` cannot replace the
 * first.
 */
export class SecretApi {
  /** Identifies the secret in error messages. */
  readonly location: string;
  readonly #name: string;
  readonly #connection: Connection;
  readonly #timeoutMs: number;
  readonly #clock: Clock;

  constructor(name: string, options: KubernetesKeyStoreOptions) {
    this.#timeoutMs = checkTimeLimit('timeoutMs', options.timeoutMs ?? 10_000);
    this.#clock = options.clock ?? systemClock;
    this.#name = checkName('name', name);
    this.#connection = connectionOf(options);
    this.location = `${this.#connection.origin} secret ${this.#connection.namespace}/${name}`;
  }

  /** Returns `undefined` only if Kubernetes itself says that this secret does not exist. */
  get(signal?: AbortSignal): Promise<SecretObject | undefined> {
    return this.#send({ verb: 'get', signal });
  }

  /**
   * Creates an immutable secret. It has no owner reference, because Kubernetes would delete it together with
   * its owner.
   */
  async create(data: SecretObject['data'], options: Pick<Request, 'dryRun' | 'signal'> = {}): Promise<void> {
    const body = { apiVersion: 'v1', kind: 'Secret', metadata: { name: this.#name }, immutable: true, data };
    await this.#send({ verb: 'create', body, ...options });
  }

  /**
   * Sets annotations. The `uid` makes the server reject the patch if the secret has been replaced in the
   * meantime.
   */
  async annotate({ metadata }: SecretObject, annotations: Readonly<Record<string, string>>): Promise<void> {
    await this.#send({ verb: 'patch', body: { metadata: { uid: metadata?.uid, annotations } } });
  }

  async #send(request: Request): Promise<SecretObject | undefined> {
    for (let attempt = 1; ; attempt++) {
      try {
        const response = await this.#exchange(request);
        if (response.status < 300 && response.body.kind === 'Secret') return response.body as SecretObject;
        if (request.verb === 'get' && this.#isMissing(response)) return undefined;
        throw this.#errorFor(request, response, attempt);
      } catch (error) {
        const delayMs = retryDelaysMs[attempt - 1];
        if (delayMs === undefined || !isVaultError(error) || !error.retryable) throw error;
        await sleep(this.#clock, delayMs, { signal: request.signal, where: this.location });
      }
    }
  }

  #isMissing({ status, body: { details } }: ApiResponse): boolean {
    return status === 404 && details?.kind === 'secrets' && details.name === this.#name;
  }

  #errorFor({ verb, dryRun }: Request, response: ApiResponse, attempts: number): VaultError {
    // Admission controllers see the entire secret when it is written, and their messages may quote it.
    const isQuotable = verb === 'get' || dryRun === true;
    return responseError(response, {
      location: this.location,
      node: this.#connection.origin,
      verb,
      attempts,
      isQuotable,
    });
  }

  async #exchange({ verb, body, dryRun, signal }: Request): Promise<ApiResponse> {
    const { origin, namespace, transport } = this.#connection;
    const token = await this.#connection.token();
    const path = `/api/v1/namespaces/${namespace}/secrets${verb === 'create' ? '' : `/${this.#name}`}`;
    try {
      signal?.throwIfAborted();
      const response = await transport({
        method: methods[verb],
        origin,
        path: dryRun ? `${path}?dryRun=All` : path,
        headers: {
          accept: 'application/json',
          ...(token && { authorization: `Bearer ${token}` }),
          ...(body && {
            'content-type': verb === 'patch' ? 'application/merge-patch+json' : 'application/json',
          }),
        },
        body: body && JSON.stringify(body),
        signal,
        timeoutMs: this.#timeoutMs,
        totalTimeoutMs: this.#timeoutMs,
        maxTextBytes: 4 << 20,
      });
      return { status: response.status, body: parseObject(await response.text()) };
    } catch (error) {
      throw signal?.aborted ? abortedError(signal, this.location) : networkError(this.location, error);
    }
  }
}

/** Returns an empty object for invalid JSON, because the parser's error would quote the text. */
export function parseObject(text: string): object {
  try {
    return propertiesOf(JSON.parse(text));
  } catch {
    return {};
  }
}
