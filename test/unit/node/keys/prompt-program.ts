/** A program under test. It reads key shares from its terminal or a pipe, and prints each holder and a share hash. */
import { createHash } from 'node:crypto';
import { promptShares } from '../../../../src/node/keys/prompt-shares.ts';

const threshold = Number(process.argv[2]);
const holders = process.argv[3]?.split(',');
const taken: string[] = [];
try {
  for await (const { holder, share } of promptShares({ threshold, holders })) {
    const text = typeof share === 'string' ? share : share.reveal();
    taken.push(`${holder}=${createHash('sha256').update(text).digest('hex').slice(0, 8)}`);
    if (taken.length === threshold) break;
  }
  console.log(`TAKEN ${taken.join(' ')}`);
} catch (error) {
  console.log(`FAILED ${(error as { code?: string }).code} ${(error as Error).message}`);
}
