import { startRadius } from '../../../test/support/logins/directory-stand-ins.ts';
import { startOidcProvider } from '../../../test/support/logins/oidc-stand-in.ts';
import { totp } from '../../../test/support/logins/totp.ts';
import type { Recorder } from '../recorder.ts';

/** Logins that need a browser, a RADIUS server or a second factor. */
export async function exerciseSecondParties(recorder: Recorder): Promise<void> {
  await exerciseBrowser(recorder);
  await using server = await startRadius('demo');
  const radius = recorder.at('auth/radius');
  await radius.write('config', server.config);
  await radius.write('login', { username: 'ada', password: 'demo' });
  await radius.write('login/{urlusername}', { urlusername: 'ada', password: 'demo' });

  const [users, identity] = [recorder.at('auth/userpass'), recorder.at('identity')];
  const eve = { username: 'eve', password: 'demo' };
  await users.write('users/{username}', eve);
  const { entity_id } = await users.write('login/{username}', eve);
  const method_id = (await identity.list('mfa/method/totp'))['keys']?.[0] ?? '';
  const { url = '' } = await identity.write('mfa/method/totp/admin-generate', { method_id, entity_id });
  await identity.write('mfa/login-enforcement/{name}', {
    name: 'eve',
    mfa_method_ids: [method_id],
    identity_entity_ids: [entity_id],
  });
  const { mfa_requirement } = (await users.write('login/{username}', eve)) as { mfa_requirement?: object };
  const code = totp(/secret=(\w+)/.exec(url)?.[1] ?? '', Date.now());
  await recorder
    .at('sys')
    .write('mfa/validate', { ...mfa_requirement, mfa_payload: { [method_id]: [code] } });
}

async function exerciseBrowser(recorder: Recorder): Promise<void> {
  await using provider = await startOidcProvider();
  const { read, write } = recorder.at('auth/jwt');
  const config = {
    oidc_discovery_url: provider.address,
    oidc_client_id: 'vault',
    oidc_client_secret: 'demo',
  };
  const redirect_uri = 'https://app.example/v1/auth/jwt/oidc/callback';
  const client_nonce = 'demo';
  const begin = async (callback_mode: string) => {
    const role = { user_claim: 'sub', allowed_redirect_uris: redirect_uri, oidc_disable_confirmation: true };
    await write('role/{name}', { name: 'person', callback_mode, ...role });
    const { auth_url = '' } = await write('oidc/auth_url', { role: 'person', redirect_uri, client_nonce });
    const { headers } = await fetch(auth_url, { redirect: 'manual' });
    return { ...Object.fromEntries(new URL(headers.get('location') ?? '').searchParams), client_nonce };
  };
  await write('config', config);
  await read('oidc/callback', await begin('client'));
  const direct = await begin('direct');
  await read('oidc/callback', direct);
  await write('oidc/poll', direct);
  await write('config', { ...config, oidc_response_mode: 'form_post' });
  await write('oidc/callback', await begin('client'));
}
