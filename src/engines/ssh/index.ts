/** OpenSSH certificates from an SSH engine. Never sees a private key. */
export { type Ssh, ssh } from './ssh.ts';
export type { SshCaRequest, SshCertificate, SshRole, SshRoleInput, SshSignRequest } from './ssh-types.ts';
