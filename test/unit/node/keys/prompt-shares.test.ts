import { createHash } from 'node:crypto';
import { PassThrough } from 'node:stream';
import { text } from 'node:stream/consumers';
import { fileURLToPath } from 'node:url';
import { expect, it, type TestContext } from 'vitest';
import { readHolderList } from '../../../../src/node/keys/holder-list.ts';
import { promptShares } from '../../../../src/node/keys/prompt-shares.ts';
import { failure } from '../../../support/failure.ts';
import { temporaryFile } from '../../../support/logins/temporary-file.ts';
import { needsPosix, needsProgram } from '../../../support/needs-program.ts';
import { runOnTerminal, type Session, type Step } from './terminal.ts';

const share = (at: number): string => `${createHash('sha256').update(`${at}`).digest('hex')}0${at}`;
const fingerprint = (at: number): string => createHash('sha256').update(share(at)).digest('hex').slice(0, 8);
const here = (name: string): string => fileURLToPath(new URL(name, import.meta.url));

async function onTerminal(
  context: TestContext,
  args: readonly string[],
  ...steps: readonly Step[]
): Promise<Session> {
  needsPosix(context, 'terminals');
  needsProgram(context, 'python3');
  const command = [process.execPath, '--import', 'tsx', here('prompt-program.ts'), ...args];
  return await runOnTerminal(command, ...steps);
}

it('promptShares reads pasted shares without echo, and shows who entered one and how many remain', async context => {
  const session = await onTerminal(
    context,
    ['3', 'Alice,Bob,Carol,Dan'],
    ['Alice, paste your key share', `${share(1)}\r`],
    ['Answered: Alice. 2 more key shares are needed.\r\nBob, paste', '\r'], // Bob is not there yet
    ['Carol, paste', `\u001b[200~${share(3)}\u001b[201~\r`], // as terminals mark a paste
    [
      'Answered: Alice, Carol. 1 more key share is needed.\r\nDan, paste',
      `${share(4).slice(0, -1)}x\u007f4\r`,
    ],
    ['TAKEN', ''],
  );
  expect(session).toMatchObject({ code: 0, echoes: true, left: 0 });
  expect(session.shown).toContain(
    `TAKEN Alice=${fingerprint(1)} Carol=${fingerprint(3)} Dan=${fingerprint(4)}`,
  );
  for (const at of [1, 3, 4]) expect(session.shown).not.toContain(share(at).slice(0, 8));
});

it('promptShares rejects a malformed or duplicate share and prompts the same holder again', async context => {
  const session = await onTerminal(
    context,
    ['2', 'Alice,Bob'],
    ['Alice, paste', `${share(1).slice(2)}\r`],
    ['Alice: has 32 bytes', `canary-password\r`],
    ['Alice, paste your key share once more', `${'ab'.repeat(5000)}\r`], // a whole file
    ['Alice, paste your key share once more', `\u0015${share(1)}\r`],
    ['Bob, paste', `${share(1)}\r`],
    ['is the same share as Alice', `${share(2)}\r`],
    ['TAKEN', ''],
  );
  expect(session).toMatchObject({ code: 0, echoes: true, left: 0 });
  expect(session.shown).toContain(`TAKEN Alice=${fingerprint(1)} Bob=${fingerprint(2)}`);
  expect(session.shown).not.toMatch(/canary|abab/);
});

it('promptShares aborts on Ctrl-C and restores the terminal', async context => {
  const session = await onTerminal(context, ['2'], ['holder 1, paste', `${share(1)}\u0003`], ['FAILED', '']);
  expect(session).toMatchObject({ code: 0, echoes: true, left: 0 });
  expect(session.shown).toContain('FAILED ABORTED promptShares: aborted with Ctrl-C');
  expect(session.shown).not.toContain(share(1).slice(0, 8));
});

it('promptShares reads one share per line from a pipe, without prompting', async () => {
  const input = new PassThrough();
  const output = new PassThrough();
  input.end(`${share(1)}\r\n\r\n  ${share(2)}`);
  const taken = [];
  for await (const { share: secret } of promptShares({
    threshold: 2,
    holders: ['Alice', 'Bob'],
    input,
    output,
  }))
    taken.push(typeof secret === 'string' ? secret : secret.reveal());
  expect(taken).toEqual([share(1), share(2)]);
  expect(output.read()).toBeNull();
  expect(input.listenerCount('data')).toBe(0);
});

it('promptShares rejects a piped line that is not a share', async () => {
  const input = new PassThrough();
  input.end(`${share(1)}\ncanary\n${share(2)}\n`);
  const shares = promptShares({ threshold: 2, input })[Symbol.asyncIterator]();
  await shares.next();
  const error = await failure(shares.next());
  expect(error.message).toMatch(/^promptShares: holder 2: /);
  expect(error.message).not.toContain('canary');
});

it('promptShares cancels a pending prompt when its iterator is closed', async () => {
  const input = new PassThrough();
  const shares = promptShares({ threshold: 2, input })[Symbol.asyncIterator]();
  const waiting = shares.next();
  await shares.return?.();
  expect((await waiting).done).toBe(true);
  expect(input.listenerCount('data')).toBe(0);
});

it.each(['end', 'destroy'] as const)(
  'promptShares yields no share and ends if its input pipe is closed with %s()',
  async how => {
    const input = new PassThrough();
    const prompt = promptShares({ threshold: 2, input });
    const first = prompt[Symbol.asyncIterator]().next();
    await new Promise(resolve => input.once('close', resolve)[how]());
    expect((await first).done).toBe(true);
    expect((await prompt[Symbol.asyncIterator]().next()).done).toBe(true);
  },
);

it('promptShares accepts more shares than the threshold', async () => {
  const input = Object.assign(new PassThrough(), { isTTY: true });
  const output = new PassThrough();
  input.end([1, 2, 3].map(share).join('\r'));
  const holders = ['Alice', 'Bob', 'Carol'];
  const taken = [];
  for await (const { holder } of promptShares({ threshold: 2, holders, input, output })) taken.push(holder);
  expect(taken).toEqual(holders);
  expect(await text(output.end())).toContain('Bob. Another key share can help to find a wrong one.\nCarol');
});

it('promptShares accepts the result of readHolderList, even if the file has further keys', async () => {
  const list = {
    cluster: 'prod',
    threshold: 2,
    holders: ['Alice', 'Bob'],
    checks: {},
    publicKeys: [],
    set: 'a',
  };
  const read = await readHolderList(temporaryFile(JSON.stringify({ ...list, note: 'in the safe' })));
  expect(read).toEqual(list);
  expect(() => promptShares(read)).not.toThrow();
});
