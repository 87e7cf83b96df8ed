/** Asks for key shares on its terminal or from a pipe, and prints how many came from whom: a program under test. */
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
