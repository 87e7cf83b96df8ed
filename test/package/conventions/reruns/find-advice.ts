import ts from 'typescript';
import { sources } from '../../../support/source-imports.ts';

const repetition =
  /(?<!cannot log in |clients log in |active |valid |works |written |cannot start |be unsealed |starting )\bagain\b|\b(?:re-?run|next run|retry|repeat|once more)\b/i;

/** Files and folders that need no row, with the reason. */
const exempt: Readonly<Record<string, string>> = {
  'testing/': "The fake quotes the servers' messages.",
  'http/': 'It advises only to read again, and the failover matrix tests its own retries.',
  'session/': 'It describes its own retries.',
  'engines/pki/live-certificate.ts': 'It describes its own retries, and advises to open a new handle.',
  'secrets/leases/': 'It describes its own retries.',
  'shamir/': 'It sends nothing.',
  'seal/shares/check-share.ts': 'It rejects a share before that is sent.',
  'raft/archive/snapshot-source.ts': 'It describes an argument.',
  'node/bucket/': 'The row for a backup that fails covers every backup store.',
  'node/keys/': 'Prompts send nothing, and the rows for a failing key store cover every key store.',
  'lifecycle/survey/': 'A survey only reads.',
  'lifecycle/snapshot-reader/': 'It only reads a file.',
  'lifecycle/disaster-recovery/': 'A plan sends nothing.',
  'lifecycle/restore/restore-drill.ts': 'Each drill starts its own servers.',
  'lifecycle/restore/steps-after-drill.ts': 'Each drill starts its own servers.',
};

/** Strings in other files that need no row, with the reason. */
export const exemptWords: Readonly<Record<string, string>> = {
  'Repeat those revocations': 'It is about certificates, not about another run.',
  'pass "env" again': 'It says what every registration needs.',
  'pass "retry: true" too': 'It names a field of a join.',
  'and without "retry"': 'It names a field of a join.',
  'has sealed itself again': 'It describes a node.',
  'kill it and start it again': 'It restarts a node that is already out of service.',
  'if a node reports that it was removed': 'The row for a removed node follows the same advice.',
  '"stepDown"), and add it again': 'It replaces a member, which the checks of the quorum guard.',
  'Check with findRootTokens, and revoke it again': 'A revocation is idempotent.',
  'a concurrent run may have revoked it': 'The test of two bootstraps runs the plan again.',
  'SHA256SUMS.sealed is empty': 'The row for a truncated snapshot follows the same advice.',
};

/** Returns each string of the source that speaks of doing something again, after the name of its file. */
export function findAdvice(): string[] {
  const found: string[] = [];
  for (const [file, source] of sources) {
    const visit = (node: ts.Node): void => {
      if (!ts.isStringLiteralLike(node) && !ts.isTemplateExpression(node)) ts.forEachChild(node, visit);
      else if (node.getText().includes(' ') && repetition.test(node.getText()))
        found.push(`${file}: ${node.getText().replaceAll(/\$\{\w+\}/g, '…')}`);
    };
    if (!Object.keys(exempt).some(prefix => file.startsWith(prefix))) visit(source);
  }
  return found;
}
