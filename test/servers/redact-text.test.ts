import { expect, it } from 'vitest';
import { redactText } from './redact-text.ts';

it('redactText redacts Vault and OpenBao tokens, in old and new formats', () => {
  const log =
    'a=hvs.CAESIJlongLongLongLongLong b=s.abcdefghijklmnopqrstuvwx c=hvb.AAAAAQLongLongLongLongLong';
  expect(redactText(log)).toBe('a=[secret] b=[secret] c=[secret]');
});

it('redactText redacts key shares in hex and base64, and private keys', () => {
  const hex = '9f'.repeat(33);
  const base64 = Buffer.from(hex, 'hex').toString('base64');
  const pem = '-----BEGIN EC PRIVATE KEY-----\nMHcCAQ==\n-----END EC PRIVATE KEY-----';
  expect(redactText(`${hex} ${base64} ${pem}.`)).toBe('[secret] [secret] [secret].');
});

it('redactText redacts the values of fields with secret names', () => {
  const uuid = '6b0a0f6e-8a5c-7c0e-5d0a-3f0b7d9b1a11';
  expect(redactText(`{"secret_id":"${uuid}","accessor":"x"} secret_id=${uuid}`)).toBe(
    '{"secret_id":"[secret]","accessor":"x"} secret_id=[secret]',
  );
});

it('redactText redacts the secrets that its caller lists, even inside other words', () => {
  expect(redactText('xhunter2x hunter2', ['hunter2', ''])).toBe('x[secret]x [secret]');
});

it('redactText leaves an ordinary log line unchanged', () => {
  const line =
    '2026-11-25T03:45:58.731Z [INFO]  storage.raft: election won: term=3 tally=1 node="Node at 127.0.0.1:20401"';
  expect(redactText(line)).toBe(line);
});
