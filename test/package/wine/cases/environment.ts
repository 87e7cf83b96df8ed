import { equal, match } from 'node:assert/strict';
import { rmSync, writeFileSync } from 'node:fs';
import { userInfo } from 'node:os';
import { join } from 'node:path';
import { createCertificateAuthority, startCluster } from '../../../servers/index.ts';
import { nodeVersion } from '../wine.ts';
import type { Cases } from '../wine-project.ts';

export const environment: Cases = {
  async "programs run on Windows' Node, in their project's folder"(project) {
    const output = await project.runSource('console.log(process.platform, process.version, process.cwd());');
    equal(output, `win32 v${nodeVersion} ${project.windowsFolder}\n`);
  },

  async 'tokenFile() finds the token under HOME'(project, { env, rootToken }) {
    project.write({ 'home/.vault-token': rootToken });
    // Wine drops HOME, and passes WINEHOME on under that name.
    const WINEHOME = `${project.windowsFolder}\\home`;
    equal(await project.runProgram('token-file', { env: { ...env, WINEHOME } }), 'shop\n');
  },

  async 'tokenFile() finds the token in the profile, with and without HOME'(project, { env, rootToken }) {
    const file = join(project.wine.driveC, 'users', userInfo().username, '.vault-token');
    writeFileSync(file, rootToken);
    try {
      for (const home of [{}, { WINEHOME: project.windowsFolder }])
        equal(await project.runProgram('token-file', { env: { ...env, ...home } }), 'shop\n');
    } finally {
      rmSync(file);
    }
  },

  async "fromEnv() trusts a CA only once it is in the system's store"(project) {
    const authority = createCertificateAuthority('company');
    await using cluster = await startCluster({ tls: authority, storage: 'inmem' });
    const env = { VAULT_ADDR: cluster.first.address };
    match(await project.runProgram('seal-status', { env, code: 1 }), /UNABLE_TO_GET_ISSUER_CERT/);
    await project.wine.trust(authority.caPem);
    equal(await project.runProgram('seal-status', { env }), 'shamir\n');
  },
};
