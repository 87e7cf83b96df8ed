import { inspect } from 'node:util';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { parseClusterKeys } from '../../../../src/seal/stores/parse-cluster-keys.ts';
import { heavyUnless } from '../../../support/heavy-tag.ts';
// What `operator init` printed for servers that kept their data in memory, and no longer exist.
import outputs from './fixtures/init-output.json' with { type: 'json' };

type Edit = (text: string, keys: { shares: string[]; token: string }) => string;

const warnings: unknown[] = [];
beforeEach(() => {
  warnings.length = 0;
  vi.spyOn(process, 'emitWarning').mockImplementation(warning => void warnings.push(warning));
});
afterEach(() => vi.restoreAllMocks());

const other = Buffer.from('Another Share Of Another Cluster!').toString('base64');
const eachLine = (text: string, prefix: string): string => text.replaceAll(/^/gm, prefix);
const wrap = (text: string, width: number): string =>
  text.replaceAll(new RegExp(`^.{${width + 1},}$`, 'gm'), line =>
    /^\w+ \w+ \w+:|^- |^root/.test(line)
      ? line.replaceAll(new RegExp(`.{${width}}(?!$)`, 'g'), '$&\n')
      : line,
  );
const withoutLine = (text: string, part = ''): string =>
  text
    .split('\n')
    .filter(line => !line.includes(part))
    .join('\n');

const anyFormat: Record<string, Edit> = {
  'nothing changed': text => text,
  'Windows line ends and a byte order mark': text => `\ufeff${text.replaceAll('\n', '\r\n')}`,
  'the line ends of two terminals': text => text.replaceAll('\n', '\r\r\n'),
  'colours and erased lines': text => text.replaceAll(/^.+$/gm, '\x1b[0m$&\x1b[0m\x1b[K'),
  'no final line end': text => text.trimEnd(),
  'trailing spaces': text => text.replaceAll('\n', '  \n'),
  indentation: text => eachLine(text, '    '),
  "ssh's last line": text => `${text}Connection to vault-1 closed.\n`,
  'a notice of kubectl': text => `Defaulted container "vault" out of: vault, sidecar\n${text}`,
  'the command and the next prompt': text => `$ vault operator init\n${text}[ops@vault-1 ~]$ `,
  'a JSON log line': text => `{"level":"info","message":"started"}\n${text}{"sealed":true}\n`,
  'the prefix of docker compose': text => eachLine(text, 'vault-1  | '),
  timestamps: text => eachLine(text, '2026-01-02T03:04:05.678Z '),
  'a Markdown fence': text => `# Production\n\n\`\`\`\n${text}\`\`\`\n`,
  'a checksum': text => `${text}sha256 ${'5e'.repeat(32)}\n`,
  'a later unseal command': (text, { shares }) => `${text}$ vault operator unseal ${shares[0]}\n`,
  'an old share in a comment': text => `# Unseal Key 1: ${other}\n${text}`,
};

const readable: Record<string, Record<string, Edit>> = {
  table: {
    'a name beside one label': text => text.replace('Key 2:', 'Key 2 (Bob: ops):'),
    'names after all labels': text => text.replaceAll(/Key (\d):/g, 'Key $1 - holder $1:'),
    'names before the labels': text => text.replaceAll(/^\w+ Key/gm, 'Bob: $&'),
    'names after all shares': text => text.replaceAll(/Key \d: \S+/g, '$& Dave'),
    'a note after the token': (text, { token }) => text.replace(token, `${token}  # revoke after the setup`),
    'a sentence after the token': (text, { token }) => text.replace(token, `${token}. Revoke it.`),
    'a note beside the label of the token': text => text.replace('Token:', 'Token (revoked):'),
    'labels in lower case': text => text.replaceAll(/^.*:/gm, label => label.toLowerCase()),
    'a Markdown list': text => text.replaceAll(/^(.*:) (\S+)$/gm, '- **$1** `$2`'),
    'a Markdown table': text => text.replaceAll(/^(.*): (\S+)$/gm, '| $1 | $2 |'),
    'typographic quotes and no-break spaces': text => text.replaceAll(/: (\S+)$/gm, ':\u00a0“$1”'),
    'each value below its label': text => text.replaceAll(': ', ':\n'),
    'lines wrapped at 40': text => wrap(text, 40),
    'lines wrapped at 58': text => wrap(text, 58),
    'a quoted and wrapped mail': text => eachLine(wrap(text, 50), '> '),
    'no line ends': text => text.replaceAll(/\s+/g, ' '),
    'shares in groups of four': text =>
      text.replaceAll(/(?<=Key \d: )\S+/g, share => share.replaceAll(/.{4}/g, '$& ')),
    'shares in hex': text =>
      text.replaceAll(/(?<=Key \d: )\S+/g, share => Buffer.from(share, 'base64').toString('hex')),
    'sentences about the keys': text =>
      `${text}Unseal key 2 is with Bob.\nThe initial root token is revoked.\n`,
    'a list of holders': text =>
      `${text}Unseal key 1: Alice, who keeps it in the safe of her own office now\n`,
    'shares without padding': text => text.replaceAll(/(?<=Key \d: \S+)=+$/gm, ''),
    'another token': text => `${text}Token for backups: hvs.${'Ab'.repeat(12)}\n`,
    'the same output twice': text => text + text,
  },
  json: { 'one line': text => `${JSON.stringify(JSON.parse(text))}logout\n` },
  yaml: {
    'indented and quoted items': text => `---\n${text.replaceAll(/^- (\S+)$/gm, '  - "$1"')}`,
    'comments after the items': text => text.replaceAll(/^- \S+$/gm, '$& # Bob'),
    'lines wrapped at 38': text => wrap(text, 38),
  },
};

const damaged: Record<string, Edit> = {
  'a truncated share': (text, { shares: [, share = ''] }) => text.replace(share, share.slice(0, -4)),
  'a share that lost one character': (text, { shares: [, share = ''] }) =>
    text.replace(share, share.slice(1)),
  'a share with a foreign character': (text, { shares: [, share = ''] }) =>
    text.replace(share, `${share.slice(0, 20)}…${share.slice(21)}`),
  'a share twice': (text, { shares: [first = '', share = ''] }) => text.replace(share, first),
  'a copy that ends in a share': (text, { shares: [, share = ''] }) =>
    text.slice(0, text.indexOf(share) + 20),
  'a copy that ends in the token': (text, { token }) => text.slice(0, text.indexOf(token) + 12),
  'a copy that starts in a share': (text, { shares: [share = ''] }) =>
    `${other}\n${text.slice(text.indexOf(share))}`,
  'the output of a rekey after it': text => `${text}Key 1: ${other}\n`,
  'two clusters': (text, { shares: [share = ''] }) => text + text.replace(share, other),
};

const rejected: Record<string, Record<string, Edit>> = {
  table: {
    'a mistyped label': text => text.replace('Key 2', 'Kye 2'),
    'a label without its share': (text, { shares }) => text.replace(shares[1] as string, ''),
    'lines cut at 54 columns': text => text.replaceAll(/^(.{54}).+$/gm, '$1'),
    'a name in place of the end of a share': (text, { shares: [, share = ''] }) =>
      text.replace(share, `${share.slice(0, -4)} Dave`),
    'a first line that lost its start': text => text.slice(22),
    'half a token': (text, { token }) => text.replace(token, token.slice(0, 20)),
    'a note in place of the end of the token': (text, { token }) =>
      text.replace(token, `${token.slice(0, 16)} revoke this after the first setup`),
    'words in place of the end of a share': (text, { shares: [, share = ''] }) =>
      text.replace(share, `${share.slice(0, -8)} is with Al`),
    'shares in hex that lost their last byte': text =>
      text.replaceAll(/(?<=Key \d: )\S+/g, share =>
        Buffer.from(share, 'base64').toString('hex').slice(0, -2),
      ),
    'a token without its label': text => text.replace('Initial Root Token: ', ''),
    'a copy that ends in a label': text => text.slice(0, text.indexOf('Root Token')),
  },
  json: {
    'wrapped lines': text => text.replaceAll(/^.{40}(?=.)/gm, '$&\n'),
    'a missing comma': text => text.replace('",', '"'),
  },
  yaml: {
    'a missing share': (text, { shares }) => withoutLine(text, shares[1]),
    'no last lines': text => text.slice(0, text.indexOf('unseal_keys_hex')),
  },
};

describe.each(Object.entries(outputs))('parseClusterKeys: the "operator init" output %s', (name, output) => {
  const format = name.split('.').at(-1) as string;
  const listed = /_b64"?: ?\[?\n((?:(?: +"|- ).*\n)+)/.exec(output)?.[1]?.match(/[\w+/=]{44,}/g);
  const shares = [...(listed ?? output.match(/(?<=Key \d: )\S+/g) ?? [])];
  const token = /(?:Token|token"?): "?([^\s"]+)/.exec(output)?.[1] as string;
  const read = (text: string) => {
    const keys = parseClusterKeys(text, 'keys');
    return {
      shares: name.includes('recovery') ? keys.recovery_keys_base64 : keys.keys_base64,
      token: keys.root_token,
    };
  };

  it.each(Object.entries({ ...anyFormat, ...readable[format] }))('is read in full (edit: %s)', (_, edit) => {
    expect(read(edit(output, { shares, token }))).toEqual({ shares, token });
    expect(warnings).toEqual([]);
  });

  it.each(Object.entries({ ...damaged, ...rejected[format] }))('is rejected if it has %s', (_, edit) => {
    let error: unknown;
    try {
      read(edit(output, { shares, token }));
    } catch (thrown) {
      error = thrown;
    }
    expect(error).toMatchObject({ code: 'INVALID_INPUT', message: expect.stringMatching(/\(line \d+\)$/) });
    const shown = inspect(error);
    for (const secret of [...shares, token, other]) expect(shown).not.toContain(secret.slice(4, 12));
  });

  it('is rejected with the line number of a damaged share', () => {
    const share = shares[1] as string;
    const line = output.split('\n').findIndex(one => one.includes(share)) + 1;
    expect(() => read(output.replace(share, `${share.slice(0, 9)}!${share.slice(10)}`))).toThrow(
      `(line ${line})`,
    );
  });

  const isFirstOfFormat = name === Object.keys(outputs).find(other => other.endsWith(format));
  it('never yields a partial key, wherever it is truncated', heavyUnless(isFirstOfFormat), () => {
    for (let end = 0; end < output.length; end++) {
      let keys: ReturnType<typeof read>;
      try {
        keys = read(output.slice(0, end));
      } catch (error) {
        expect(error).toMatchObject({ code: 'INVALID_INPUT' });
        continue;
      }
      expect(keys.shares).toEqual(format === 'table' ? shares.slice(0, keys.shares?.length) : shares);
      expect(format === 'table' ? [token, undefined] : [token]).toContain(keys.token);
    }
  });

  if (format === 'table') {
    it('is read with a warning if an entire share was removed', () => {
      expect(read(withoutLine(output, shares[1]))).toEqual({ shares: shares.toSpliced(1, 1), token });
      expect(warnings).toEqual([expect.stringMatching(/^keys: has only \d of \d key shares \(line \d+\)/)]);
    });

    it.each(['', '(revoked)', '<removed>', 'revoked on Monday'])(
      'yields no root token if the token was replaced with "%s"',
      note => {
        expect(read(output.replace(token, note))).toEqual({ shares, token: undefined });
      },
    );
  }
});
