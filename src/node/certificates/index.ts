/** Puts a certificate that renews itself to use: in servers, in clients, in files. Sends no request to Vault. */
export {
  type CertificateFiles,
  type CertificateFilesOptions,
  certificateFiles,
} from './certificate-files.ts';
export type { WithCertificate } from './follow-certificate.ts';
export { httpsAgent } from './https-agent.ts';
export { httpsServer, serveCertificate } from './https-server.ts';
