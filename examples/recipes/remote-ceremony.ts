/**
 * Generates a root token, or rekeys, while each key holder stays on their own machine. Everyone runs this
 * with their own login, and with every node's address in NODES. See docs/keys.md#remote-key-holders.
 *
 *   root start KEY_FILE                   rekey start THRESHOLD KEY_FILE...
 *   root give NONCE FINGERPRINT           rekey give NONCE THRESHOLD FINGERPRINT...
 *   root cancel NONCE                     rekey verify NONCE
 *                                         rekey cancel NONCE
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { VaultClient } from '@org/vault-lifecycle';
import { findLeader, sysKeys, takeBackup } from '@org/vault-lifecycle/lifecycle';
import { backupFolder, fromEnv, promptShares } from '@org/vault-lifecycle/node';

const [kind, step, ...args] = process.argv.slice(2);
const [nonce = '', ...agreed] = args;
// An OpenBao node knows only the attempts that were started on it.
const vault = new VaultClient({ ...fromEnv(), nodes: process.env['NODES']?.split(',') });
const leader = await findLeader(vault);
const isOpenBao = (await leader.server()).product === 'openbao';
const { recovery_seal, storage_type } = await leader.sys.sealStatus();
const { root, rekey } = apisOf(leader);

switch (`${kind} ${step}`) {
  case 'root start': {
    console.log((await root.start({ pgp_key: readKey(args[0] ?? '') })).nonce);
    break;
  }
  case 'root give': {
    const { pgp_fingerprint = '', required } = ours(await root.status());
    expectAgreed([], [pgp_fingerprint]);
    const reply = await root.update({ nonce, key: await readShare(required) });
    if (reply.encoded_token) save([pgp_fingerprint], [reply.encoded_token]);
    else console.log(`${reply.progress} of ${required}`);
    break;
  }
  case 'rekey start': {
    const pgp_keys = args.slice(1).map(readKey);
    // A server that fails while it changes the keys can leave no set of shares valid.
    if (storage_type === 'raft') await takeBackup(leader, backupFolder('backups/before-rekey'));
    const started = await rekey.start({
      secret_shares: pgp_keys.length,
      secret_threshold: Number(args[0]),
      pgp_keys,
      require_verification: true,
    });
    console.log(started.nonce);
    break;
  }
  case 'rekey give': {
    const { t, required, pgp_fingerprints, verification_required } = ours(await rekey.status());
    if (!verification_required) throw new Error('This rekey has no verification, so give it no share');
    expectAgreed([String(t)], pgp_fingerprints ?? []);
    const reply = await rekey.update({ nonce, key: await readShare(required) });
    if (reply.complete) save(pgp_fingerprints ?? [], reply.keys_base64);
    else console.log(`${reply.progress} of ${required}`);
    break;
  }
  case 'rekey verify': {
    const { t } = ours(await rekey.status());
    const verification = await rekey.verifyStatus();
    const reply = await rekey.verify({ nonce: verification.nonce, key: await readShare(t) });
    console.log(reply.complete ? 'The new shares are valid' : `${reply.progress} of ${t}`);
    break;
  }
  case 'root cancel':
  case 'rekey cancel': {
    // A former leader may still have the attempt, and would resume it after the next election.
    for (const address of vault.nodes) {
      const node = apisOf(vault.withNode(address));
      if (kind === 'root' && (await node.root.status()).nonce === nonce) await node.root.cancel();
      if (kind === 'rekey' && (await node.rekey.status()).nonce === nonce) await node.rekey.cancel(nonce);
    }
    break;
  }
  default:
    throw new Error('Unknown command; see the top of this file');
}

function apisOf(node: VaultClient) {
  const keys = sysKeys(node);
  return isOpenBao
    ? { root: keys.generateRootToken, rekey: recovery_seal ? keys.rotate.recovery : keys.rotate.root }
    : { root: keys.generateRoot, rekey: recovery_seal ? keys.rekeyRecoveryKey : keys.rekey };
}

function ours<Status extends { readonly nonce?: string }>(status: Status): Status {
  if (!nonce || status.nonce !== nonce) throw new Error('The leader has no attempt with this nonce');
  return status;
}

function readKey(file: string): string {
  const key = readFileSync(file);
  if (key.includes('-----BEGIN')) throw new Error(`Export ${file} again, without --armor`);
  return key.toString('base64');
}

/** A share serves whoever has started the attempt, so the holder first checks who will receive the result. */
function expectAgreed(threshold: readonly string[], fingerprints: readonly string[]): void {
  const typed = agreed.join().replaceAll(' ', '').toLowerCase();
  if (!fingerprints[0] || [...threshold, ...fingerprints].join() !== typed)
    throw new Error('The attempt on the server is not the agreed one, so give it no share');
}

async function readShare(threshold: number): Promise<string> {
  for await (const { share } of promptShares({ threshold }))
    return typeof share === 'string' ? share : share.reveal();
  throw new Error('No share was entered');
}

/** The server sends these once. They are encrypted, so they are printed too, in case a write fails. */
function save(fingerprints: readonly string[], results: readonly string[]): void {
  // With the nonce in its name, the file of a failed attempt cannot replace a valid share.
  const files = results.map((text, at) => [`${nonce}-${at + 1}-${fingerprints[at]}.pgp`, text] as const);
  for (const [name, text] of files) console.log(name, text);
  for (const [name, text] of files) writeFileSync(name, Buffer.from(text, 'base64'));
}
