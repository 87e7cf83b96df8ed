import { certificatesIn } from '../../engine-parts/certificates-in.ts';
import { keyPairProblem } from '../../engine-parts/key-pair.ts';
import type { Facts } from '../../wire/flavor.ts';
import { DurationError, fieldSeconds } from '../../wire/go-duration.ts';
import type { Json, JsonObject } from '../../wire/json.ts';
import { UnsupportedByFake } from '../../wire/unsupported.ts';
import { parseGoBool } from '../../wire/weak-decode.ts';
import { pemBlocks, toPem } from '../../x509/pem.ts';
import { decodeProblem, type SettingTypes } from './decode-settings.ts';
import { usernameTemplateProblem } from './username-template.ts';

type Rule = (details: JsonObject, facts: Facts) => string | false | undefined;

const sqlTypes: SettingTypes = {
  connection_url: 'string',
  username: 'string',
  password: 'string',
  max_open_connections: 'int',
  max_idle_connections: 'int',
};

function typed(types: SettingTypes): Rule {
  return (details, facts) => decodeProblem(details, types, facts);
}

function onVault(rule: Rule): Rule {
  return (details, facts) => !facts.openbao && rule(details, facts);
}

function oneOf(name: string, values: readonly Json[], message: (value: Json) => string): Rule {
  return ({ [name]: value }) => !!value && !values.includes(value) && message(value);
}

function certificate(name: string, message: string): Rule {
  return ({ [name]: pem }) => !!pem && certificatesIn(pem).length === 0 && message;
}

const url: Rule = ({ connection_url }) => !connection_url && 'connection_url cannot be empty';

const lifetime: Rule = ({ max_connection_lifetime: value = null }) => {
  if (value === null) return undefined;
  if (typeof value === 'object' || typeof value === 'boolean')
    return 'invalid max_connection_lifetime: could not parse duration from input';
  try {
    return void fieldSeconds(String(value));
  } catch (error) {
    if (error instanceof DurationError) return `invalid max_connection_lifetime: ${error.message}`;
    throw error;
  }
};

function template(start: string): Rule {
  return ({ username_template: text = '' }, facts) => {
    if (typeof text === 'string') return usernameTemplateProblem(text, facts);
    const type = text === null ? '<nil>' : typeof text === 'number' ? 'json.Number' : typeof text;
    return `${start}invalid value at username_template: is a ${type}`;
  };
}

const credentials: Rule = ({ self_managed, username, password, connection_url }) => {
  if (parseGoBool(String(self_managed))) {
    return username || password
      ? 'cannot use both self-managed and vault-managed workflows'
      : 'error initializing static account cache: self-managed static roles only available in Vault Enterprise';
  }
  const isMissing = !username && !password && String(connection_url).includes('{{username}}');
  return isMissing && "must either provide username/password or set self-managed to 'true'";
};

/** Vault uses only the first PEM block of each field. It crashes if there is none, so there is no message to return. */
const clientCertificate: Rule = ({ tls_certificate, private_key }) => {
  if (!tls_certificate || !private_key) return undefined;
  const firstBlock = (name: string, pem: Json | undefined): string => {
    const [block] = pemBlocks(String(pem));
    if (block === undefined) throw new UnsupportedByFake(`a ${name} that is not in PEM`);
    return toPem(block.type, block.bytes);
  };
  const problem = keyPairProblem(
    firstBlock('tls_certificate', tls_certificate),
    firstBlock('private_key', private_key),
  );
  return problem && `unable to load cert: ${problem}`;
};

const certificateWithKey: Rule = ({ tls_certificate_key: pem }) => {
  const problem = !!pem && keyPairProblem(String(pem), String(pem));
  return problem && `unable to load tls_certificate_key_data: ${problem}`;
};

const postgresql: readonly Rule[] = [
  onVault(certificate('tls_ca', 'unable to add CA to cert pool')),
  onVault(
    ({ tls_certificate, private_key }) =>
      !tls_certificate !== !private_key && 'both "sslcert" and "sslkey" are required',
  ),
  onVault(clientCertificate),
  typed({ ...sqlTypes, disable_escaping: 'bool' }),
  onVault(typed({ self_managed: 'bool' })),
  url,
  onVault(credentials),
  onVault(oneOf('auth_type', ['gcp_iam', 'cert'], type => `invalid auth_type: ${type}`)),
  lifetime,
  template('failed to retrieve username_template: '),
  oneOf(
    'password_authentication',
    ['password', 'scram-sha-256'],
    type => `'${type}' is not a valid password authentication type`,
  ),
];

const mysql: readonly Rule[] = [
  template(''),
  typed({ ...sqlTypes, tls_skip_verify: 'bool' }),
  url,
  lifetime,
  certificate('tls_ca', 'failed to append CA to client options'),
  certificateWithKey,
  onVault(oneOf('auth_type', ['gcp_iam', 'cert'], type => `invalid auth_type ${type} provided`)),
];

/** Returns what a plugin rejects before it connects. The fake knows this for PostgreSQL and MySQL. */
export function detailsProblem(plugin: string, details: JsonObject, facts: Facts): string | undefined {
  const others = plugin.includes('sql') ? [url] : [];
  const rules = plugin.startsWith('postgresql') ? postgresql : plugin.startsWith('mysql') ? mysql : others;
  return rules.map(rule => rule(details, facts)).find(Boolean) || undefined;
}

/** Returns why a driver cannot parse a password that is not percent-encoded. It finds out only when it connects. */
export function unparsablePassword(plugin: string, details: JsonObject, facts: Facts): string | undefined {
  const { connection_url, username, password } = details;
  if (plugin.startsWith('mysql')) {
    const filled = String(connection_url).replace(
      '{{username}}:{{password}}',
      () => `${username}:${password}`,
    );
    // The name of the database follows the last slash.
    const [, network] = /^([^/@]*)\/[^/]*@tcp\([^/]*$/.exec(filled) ?? [];
    return (
      network &&
      `error verifying - connection: unable to parse connectionURL: default addr for network '${network}' unknown`
    );
  }
  const [, inUrl = ''] = /^postgres(?:ql)?:\/\/[^:/@]*:([^@]*)@/.exec(String(connection_url)) ?? [];
  const [, port] = /^(\d*[^\d/#?][^/#?]*)[/#?]/.exec(inUrl) ?? [];
  const [escaped] = /%(?![\da-f]{2}).{0,2}/i.exec(inUrl) ?? [];
  const reason = port ? `invalid port ":${port}" after host` : escaped && `invalid URL escape "${escaped}"`;
  return (
    reason && (facts.openbao ? `cannot parse connection url: ${reason}` : 'unable to parse connection url')
  );
}
