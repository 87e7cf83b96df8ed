import { copyFileSync } from 'node:fs';
import { join } from 'node:path';
import { auditLogName } from '../../../servers/server-config.ts';
import type { Cases } from '../wine-project.ts';

/** Each file that the package replaces, except for those of `certificateFiles`, which does not support Windows. */
const files = {
  'the position of followAuditLog': 'position.json',
  'the token of cliToken': '.vault-token',
  'the mark of a key file': 'keys.json',
  'the list of holders': 'envelopes/holders.json',
  "a holder's letter": 'envelopes/key-share-Bob.txt',
};

export const readers: Cases = Object.fromEntries(
  Object.entries(files).flatMap(([subject, file]) => [
    [`${subject} is replaced once a reader closes the file`, besideReader(file, 'brief')],
    [
      `${subject} stays intact, with an error, if a reader keeps the file open`,
      besideReader(file, 'lasting'),
    ],
  ]),
);

function besideReader(file: string, duration: 'brief' | 'lasting'): Cases[string] {
  return async (project, { cluster }) => {
    copyFileSync(join(cluster.first.folder, auditLogName), join(project.folder, 'audit.log'));
    await project.runProgram('beside-reader', { args: [file, duration] });
  };
}
