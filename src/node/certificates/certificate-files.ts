import { join, resolve } from 'node:path';
import { checkNumber } from '../../core/check-number.ts';
import { systemClock } from '../../core/clock.ts';
import { InvalidInputError } from '../../core/errors.ts';
import { Handover } from '../../core/handover.ts';
import { messageOf } from '../../core/is-error.ts';
import { notify } from '../../core/notify.ts';
import { abortedError, onAbort } from '../../core/on-abort.ts';
import type {
  CertificateHealth,
  CertificateVersion,
  RenewingCertificate,
} from '../../engines/pki/certificate-types.ts';
import { checkCertificate } from './follow-certificate.ts';
import { writeVersion } from './write-version.ts';

export interface CertificateFilesOptions {
  /** Created if it is missing. Each writer needs its own. */
  readonly folder: string;
  /** Called after each write, the first included, to reload the reader. The files do not change until it has ended. */
  readonly reload?: ((version: CertificateVersion) => unknown) | undefined;
  /** Called when a later write or `reload` fails. Default: a warning of the process. */
  readonly onError?: ((error: unknown) => void) | undefined;
  /** The delay before a failed write or `reload` is tried again. Default 5000. */
  readonly retryMs?: number | undefined;
  /** Called for every event. Its errors are ignored. */
  readonly onEvent?: ((event: FilesEvent & { readonly at: Date }) => void) | undefined;
  /** Stops the writing when it fires. */
  readonly signal?: AbortSignal | undefined;
}

type FilesEvent =
  /** The files are new, and `reload` has ended. */
  | { readonly type: 'written'; readonly serialNumber: string }
  /** A write or `reload` failed. It is tried again. */
  | { readonly type: 'write-failed'; readonly message: string }
  | { readonly type: 'closed' };

/** The files of {@link certificateFiles}. Their paths never change. */
export interface CertificateFiles extends AsyncDisposable {
  /** The certificate, then its chain without roots. */
  readonly certPath: string;
  readonly keyPath: string;
  readonly caPath: string;
  /** Certificate, chain and key in one file. */
  readonly bundlePath: string;
  /** Waits for a running write, and stops. The files stay. */
  close(): Promise<void>;
}

/**
 * Keeps a certificate in files for another program, such as nginx: `cert.pem`, `key.pem`, `ca.pem` and `bundle.pem` in
 * `<folder>/current/`. All change in one step, and only their owner can ever read those with the key. Needs a POSIX
 * file system. It does not keep the process alive. `health()` is that of the certificate that was last reloaded.
 *
 * @throws {@link InvalidInputError} if the first write fails, and whatever the first `reload` throws.
 */
export async function certificateFiles(
  certificate: RenewingCertificate,
  options: CertificateFilesOptions,
): Promise<CertificateFiles & Pick<RenewingCertificate, 'health'>> {
  checkCertificate(certificate);
  if (typeof options?.folder !== 'string' || options.folder === '') {
    throw new InvalidInputError('folder', 'must be the path of a folder');
  }
  const { reload, onError = warn, onEvent, retryMs = 5000, signal } = options;
  if (reload !== undefined && typeof reload !== 'function')
    throw new InvalidInputError('reload', 'must be a function');
  checkNumber('retryMs', retryMs, { unit: 'milliseconds' });
  const folder = resolve(options.folder);
  let written: CertificateVersion | undefined;
  let closing: Promise<void> | undefined;
  const emit = (event: FilesEvent): void => notify(onEvent, { ...event, at: new Date(systemClock.nowMs()) });

  async function write(version: CertificateVersion): Promise<void> {
    if (written !== version) await writeVersion(folder, version);
    written = version;
    await reload?.(version);
    emit({ type: 'written', serialNumber: version.serialNumber });
  }

  function failed(error: unknown): void {
    emit({ type: 'write-failed', message: messageOf(error) });
    notify(onError, error);
  }

  function close(): Promise<void> {
    unsubscribe();
    forgetSignal?.();
    closing ??= writer.close().then(() => emit({ type: 'closed' }));
    return closing;
  }

  if (signal?.aborted) throw abortedError(signal, 'certificateFiles');
  const first = certificate.current;
  await write(first);
  if (signal?.aborted) throw abortedError(signal, 'certificateFiles');
  const writer = new Handover(first, write, { clock: systemClock, retryMs, onError: failed });
  const forgetSignal = signal && onAbort(signal, close);
  const unsubscribe = certificate.onEvent(({ type }) => {
    if (type === 'issued') writer.offer(certificate.current);
    if (type === 'closed') void close();
  });
  writer.offer(certificate.current); // it may have been renewed during the first write
  const path = (name: string): string => join(folder, 'current', `${name}.pem`);
  return {
    certPath: path('cert'),
    keyPath: path('key'),
    caPath: path('ca'),
    bundlePath: path('bundle'),
    health: () => healthOf(certificate, writer, closing !== undefined),
    close,
    [Symbol.asyncDispose]: close,
  };
}

function healthOf(
  certificate: RenewingCertificate,
  { taken, failure }: Handover<CertificateVersion>,
  closed: boolean,
): CertificateHealth {
  const health = certificate.health();
  if (closed) return { ...health, ready: false, state: 'closed' };
  if (taken !== certificate.current && taken.expiresAt.getTime() <= systemClock.nowMs())
    return { ...health, ready: false, state: 'expired' };
  return health.ready && failure ? { ...health, state: 'degraded' } : health;
}

function warn(error: unknown): void {
  process.emitWarning(`certificateFiles: ${messageOf(error)}`);
}
