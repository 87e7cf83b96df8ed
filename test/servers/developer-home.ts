import { homedir } from 'node:os';

const home = process.env['VAULT_LIFECYCLE_HOME'] ?? homedir();

/** Tests have an empty home directory. These variables give an installer the one with its configuration and caches. */
export const developerHome: Record<'HOME' | 'USERPROFILE', string> = { HOME: home, USERPROFILE: home };
