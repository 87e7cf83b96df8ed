/** Uses an auto-renewing certificate in servers, clients and files. It sends no requests to Vault. */
export {
  type CertificateFiles,
  type CertificateFilesOptions,
  certificateFiles,
} from './certificate-files.ts';
export type { WithCertificate } from './follow-certificate.ts';
export { httpsAgent } from './https-agent.ts';
export { httpsServer, serveCertificate } from './https-server.ts';
