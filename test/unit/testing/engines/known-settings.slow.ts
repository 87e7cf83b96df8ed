import { describe, expect, it } from 'vitest';
import { createFakeVault } from '../../../../src/testing/index.ts';
import { type FakeFlavor, flavors } from '../../../../src/testing/wire/flavor.ts';
import { bao, engineSettings, ok, sysSettings } from '../../../fidelity/settings/known-settings.ts';
import { type Body, type Step, secretsMount } from '../../../fidelity/settings/settings-case.ts';
import { request } from '../sys/request.ts';

function start(flavor: FakeFlavor) {
  const fake = createFakeVault({ flavor, rootToken: 'root', unsafeAllowApiAudit: true });
  let count = 0;
  const fill = (text: string) => text.replaceAll('{n}', String(count++)).replaceAll('{mock}', '127.0.0.1:1');
  const send = async (route: string, body?: Body): Promise<string> => {
    const [method = '', path = ''] = fill(route).split(' ');
    try {
      const sent = body && JSON.parse(fill(JSON.stringify(body)));
      const { status, errors } = await request(fake.fetch, 'root', method, path, sent);
      return status < 300 ? ok : errors.join();
    } catch (error) {
      if (Object(error).code === 'UNSUPPORTED_BY_FAKE') return 'UNSUPPORTED_BY_FAKE';
      throw error;
    }
  };
  const setUp = async (steps: readonly Step[]) => {
    for (const step of steps) expect(await send(...step), step[0]).toBe(ok);
  };
  const read = async (path: string) => (await request(fake.fetch, 'root', 'GET', path)).data;
  return { send, setUp, read };
}

describe.each(flavors)('the fake as %s', flavor => {
  const tables = [...engineSettings, ...sysSettings].filter(({ only }) => only?.includes(flavor) !== false);

  it.each(tables)(
    'accepts and rejects the same settings as the real server at the path template $path (case %#)',
    async ({ setup, path, valid, rows }) => {
      const { send, setUp } = start(flavor);
      await setUp([...setup, [`POST ${path}`, valid]]);
      for (const [change, outcome, only = flavors] of rows) {
        if (!only.includes(flavor)) continue;
        await setUp(setup);
        expect
          .soft(await send(`POST ${path}`, { ...valid, ...change }), JSON.stringify(change))
          .toContain(outcome);
      }
    },
  );

  it('uses the defaults for empty settings of a role', async () => {
    const { setUp, read } = start(flavor);
    await setUp([
      ...secretsMount('pki'),
      ['POST pki/root/generate/internal', { common_name: 'root', key_type: 'ec' }],
      [
        'POST pki/roles/r',
        {
          allow_any_name: true,
          key_type: 'ec',
          issuer_ref: '',
          cn_validations: '',
          serial_number_source: '',
        },
      ],
      ['POST pki/issue/r', { common_name: 'a.example', ttl: '1h' }],
      ...secretsMount('ssh'),
      ['POST ssh/roles/a@b', { key_type: 'ca', allow_user_certificates: true, algorithm_signer: '' }],
    ]);
    expect(await read('pki/roles/r')).toMatchObject({
      issuer_ref: 'default',
      cn_validations: ['email', 'hostname'],
    });
    expect(await read('ssh/roles/a@b')).toMatchObject({ algorithm_signer: 'default' });
  });

  it('uses the default for an empty token type of a mount', async () => {
    const { setUp, read } = start(flavor);
    await setUp([
      ['POST sys/auth/userpass', { type: 'userpass', config: { token_type: 'batch' } }],
      ['POST sys/auth/userpass/tune', { token_type: '' }],
    ]);
    expect(await read('sys/auth/userpass/tune')).toMatchObject({ token_type: 'default-service' });
  });

  it('rejects a role name with a colon, invalid entity and group aliases, and an empty log level', async () => {
    const { send, setUp, read } = start(flavor);
    await setUp([...secretsMount('pki'), ...secretsMount('ssh')]);
    for (const folder of ['pki/roles', 'ssh/roles', 'identity/mfa/login-enforcement'])
      expect(await send(`POST ${folder}/a:b`, {})).toContain('unsupported path');
    const alias = { name: 'a', mount_accessor: (await read('sys/auth/token'))['accessor'] };
    expect(await send('POST identity/entity-alias', { ...alias, custom_metadata: { k: '' } })).toContain(
      'custom_metadata validation failed',
    );
    expect(await send('POST identity/group-alias', { ...alias, id: '' })).toBe('empty group alias ID');
    expect(await send('POST sys/loggers', { level: '' })).toBe('level is empty');
  });
});

describe.each(bao)('enabling an audit device on a fake %s', flavor => {
  it.each([
    ['file', { file_path: 'discard', prefix: '' }, 'prefixing is not allowed'],
    ['file', { file_path: 'discard', mode: '77777777776' }, 'value out of range'],
    ['socket', {}, 'address is required'],
    ['socket', { address: '' }, 'missing address'],
    ['socket', { address: '{mock}', socket_type: '' }, 'unknown network'],
    ['socket', { address: '{mock}' }, ok],
    ['http', {}, 'uri is required'],
    ['http', { uri: '{mock}' }, 'UNSUPPORTED_BY_FAKE'],
    ['http', { uri: 'http://{mock}/', headers: '{"a":"b"}' }, 'UNSUPPORTED_BY_FAKE'],
    ['http', { uri: 'http://{mock}/', headers: '{"a":["b"]}' }, ok],
  ])('of type %s with the options %j has the outcome "%s"', async (type, options, outcome) => {
    expect(await start(flavor).send('POST sys/audit/a', { type, options })).toContain(outcome);
  });
});
