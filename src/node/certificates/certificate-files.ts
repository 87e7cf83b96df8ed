import { join, resolve } from 'node:path';
import { checkNumber } from '../../core/check-number.ts';
import { systemClock } from '../../core/clock.ts';
import { InvalidInputError } from '../../core/errors.ts';
import { messageOf } from '../../core/is-error.ts';
import { notify } from '../../core/notify.ts';
import type { CertificateVersion, RenewingCertificate } from '../../engines/pki/certificate-types.ts';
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
}

/** The files of {@link certificateFiles}. Their paths never change. */
export interface CertificateFiles extends AsyncDisposable {
  /** The certificate, then its chain. */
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
 * file system.
 *
 * @throws {@link InvalidInputError} if the first write fails, and whatever the first `reload` throws.
 */
export async function certificateFiles(
  certificate: RenewingCertificate,
  options: CertificateFilesOptions,
): Promise<CertificateFiles> {
  checkCertificate(certificate);
  if (typeof options?.folder !== 'string' || options.folder === '') {
    throw new InvalidInputError('folder', 'must be the path of a folder');
  }
  const { reload, onError = warn, retryMs = 5000 } = options;
  if (reload !== undefined && typeof reload !== 'function')
    throw new InvalidInputError('reload', 'must be a function');
  checkNumber('retryMs', retryMs, { unit: 'milliseconds' });
  const folder = resolve(options.folder);
  let written: CertificateVersion | undefined;
  let loaded: CertificateVersion | undefined;
  let cancelRetry: (() => void) | undefined;
  let closed = false;

  async function catchUp(): Promise<void> {
    cancelRetry?.();
    const { current } = certificate;
    if (closed || loaded === current) return;
    if (written !== current) await writeVersion(folder, current);
    written = current;
    await reload?.(current);
    loaded = current;
  }

  function update(): void {
    work = work.then(catchUp).catch(error => {
      cancelRetry = systemClock.schedule(retryMs, update);
      notify(onError, error);
    });
  }

  async function close(): Promise<void> {
    closed = true;
    unsubscribe();
    await work;
    cancelRetry?.();
  }

  let work = catchUp();
  await work;
  const unsubscribe = certificate.onEvent(({ type }) => {
    if (type === 'issued') update();
    if (type === 'closed') void close();
  });
  update(); // it may have been renewed during the first write
  const path = (name: string): string => join(folder, 'current', `${name}.pem`);
  return {
    certPath: path('cert'),
    keyPath: path('key'),
    caPath: path('ca'),
    bundlePath: path('bundle'),
    close,
    [Symbol.asyncDispose]: close,
  };
}

function warn(error: unknown): void {
  process.emitWarning(`certificateFiles: ${messageOf(error)}`);
}
