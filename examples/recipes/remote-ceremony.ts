/**
 * Generates a root token, or rekeys, while each key holder stays on their own machine. Everyone runs this with their
 * own login, and with every node's address in NODES. See docs/keys.md#remote-key-holders.
 *
 *   root start KEY_FILE                   rekey start THRESHOLD KEY_FILE...
 *   root give NONCE FINGERPRINT           rekey give NONCE THRESHOLD FINGERPRINT...
 *   root cancel                           rekey verify NONCE
 *                                         rekey cancel NONCE
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { VaultClient } from '@org/vault-lifecycle';
import { findLeader, sysKeys, takeBackup } from '@org/vault-lifecycle/lifecycle';
import { backupFolder, fromEnv, promptShares } from '@org/vault-lifecycle/node';

const [kind, step, ...args] = process.argv.slice(2);
const [nonce = '', ...agreed] = args;
// An OpenBao node knows only the attempts that were started on it.
const nodes = process.env['NODES']?.split(',');
const leader = await findLeader(new VaultClient({ ...fromEnv(), nodes }));
const isOpenBao = (await leader.server()).product === 'openbao';
const { recovery_seal, storage_type } = await leader.sys.sealStatus();
const keys = sysKeys(leader);
const root = isOpenBao ? keys.generateRootToken : keys.generateRoot;
const [ofUnseal, ofRecovery] = isOpenBao
  ? [keys.rotate.root, keys.rotate.recovery]
  : [keys.rekey, keys.rekeyRecoveryKey];
const rekey = recovery_seal ? ofRecovery : ofUnseal;

switch (`${kind} ${step}`) {
  case 'root start': {
    console.log((await root.start({ pgp_key: readKey(args[0] ?? '') })).nonce);
    break;
  }
  case 'root give': {
    const { pgp_fingerprint = '', required } = await root.status();
    expectAgreed([pgp_fingerprint]);
    const reply = await root.update({ nonce, key: await readShare(required) });
    if (reply.encoded_token) save([pgp_fingerprint], [reply.encoded_token]);
    else console.log(`${reply.progress} of ${required}`);
    break;
  }
  case 'root cancel': {
    await root.cancel();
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
    const { t, required, pgp_fingerprints, verification_required } = await rekey.status();
    if (!verification_required) throw new Error('No rekey with verification is in progress');
    expectAgreed([String(t), ...(pgp_fingerprints ?? [])]);
    const reply = await rekey.update({ nonce, key: await readShare(required) });
    if (reply.complete) save(pgp_fingerprints ?? [], reply.keys_base64);
    console.log(
      reply.complete ? `Verify with ${reply.verification_nonce}` : `${reply.progress} of ${required}`,
    );
    break;
  }
  case 'rekey verify': {
    const { t } = await rekey.verifyStatus();
    const reply = await rekey.verify({ nonce, key: await readShare(t) });
    console.log(reply.complete ? 'The new shares are valid' : `${reply.progress} of ${t}`);
    break;
  }
  case 'rekey cancel': {
    await rekey.cancel(nonce);
    break;
  }
  default:
    throw new Error('Unknown command; see the top of this file');
}

function readKey(file: string): string {
  const key = readFileSync(file);
  if (key.includes('-----BEGIN')) throw new Error(`Export ${file} again, without --armor`);
  return key.toString('base64');
}

/** A share serves whoever has started the attempt, so the holder first checks who will receive the result. */
function expectAgreed(actual: readonly string[]): void {
  if (agreed.length === 0 || actual.join() !== agreed.join().replaceAll(' ', '').toLowerCase())
    throw new Error('The attempt on the server is not the agreed one, so give it no share');
}

async function readShare(threshold: number): Promise<string> {
  for await (const { share } of promptShares({ threshold }))
    return typeof share === 'string' ? share : share.reveal();
  throw new Error('No share was entered');
}

/** The server sends these once. They are encrypted, so they are also printed, in case a file cannot be written. */
function save(fingerprints: readonly string[], results: readonly string[]): void {
  // With the nonce in its name, the file of a failed attempt cannot replace a valid share.
  const files = results.map((text, at) => [`${nonce}-${at + 1}-${fingerprints[at]}.pgp`, text] as const);
  for (const [name, text] of files) console.log(name, text);
  for (const [name, text] of files) writeFileSync(name, Buffer.from(text, 'base64'));
}
