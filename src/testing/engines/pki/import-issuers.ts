import { createPrivateKey, createPublicKey, type KeyObject, X509Certificate } from 'node:crypto';
import { type EndpointSpec, endpoints } from '../../endpoint/endpoints.ts';
import type { Call, Place, RouteTable } from '../../endpoint/engine.ts';
import type { LogicalResponse } from '../../endpoint/logical-response.ts';
import type { Storage } from '../../storage/storage.ts';
import type { Facts } from '../../wire/flavor.ts';
import { errorResponse } from '../../wire/server-error.ts';
import { allowsCrlSigning, isAuthority } from '../../x509/extensions.ts';
import { type PemBlock, pemBlocks, toPem } from '../../x509/pem.ts';
import { crlWarnings, rebuildCrls } from './crl.ts';
import {
  allIssuers,
  allUsages,
  configureIssuers,
  findIssuer,
  type Issuer,
  issuersConfig,
  saveIssuer,
} from './issuers.ts';
import { saveKey } from './keys.ts';
import { readCertificate, readPrivateKey } from './read-blocks.ts';
import { urlWarnings } from './url-routes.ts';

interface Imported {
  readonly id: string;
  readonly isNew: boolean;
}

const certificateTypes = ['CERTIFICATE', 'X509 CERTIFICATE'];
const skippedTypes = ['CRL', 'X509 CRL', 'EC PARAMS', 'EC PARAMETERS'];

export const keylessDefault =
  'default issuer has no key associated with it. Some operations like issuing certificates and signing CRLs will be unavailable with the requested default issuer until a key is imported or the default issuer is changed.';

/** Text may precede a block, but not follow the last one. Servers treat a block of any other type as a key. */
function splitBundle(bundle: string, { openbao }: Facts): Record<'certificates' | 'keys', PemBlock[]> {
  if (bundle === '') throw errorResponse("'pem_bundle' and 'certificate' parameters were empty");
  if (bundle.length < 75) {
    throw errorResponse(
      'provided data for import was too short; perhaps a path was passed to the API rather than the contents of a PEM file',
    );
  }
  const blocks = pemBlocks(bundle);
  if ((blocks.at(-1)?.rest ?? bundle).trim() !== '') {
    throw errorResponse(
      openbao
        ? `error when parsing block ${blocks.length + 1}: invalid PEM data`
        : 'provided PEM block contained no data',
    );
  }
  return {
    certificates: blocks.filter(({ type }) => certificateTypes.includes(type)),
    keys: blocks.filter(({ type }) => ![...certificateTypes, ...skippedTypes].includes(type)),
  };
}

function keyIn({ bytes }: PemBlock, index: number): KeyObject {
  const key = readPrivateKey(bytes);
  if (typeof key === 'string') throw errorResponse(`Error parsing key ${index}: ${key}`);
  return key;
}

function authorityIn({ type, bytes }: PemBlock, index: number, { openbao }: Facts): X509Certificate {
  const certificate = readCertificate(bytes);
  if (typeof certificate !== 'string' && isAuthority(certificate)) return certificate;
  const reason =
    typeof certificate === 'string'
      ? `${openbao ? '' : 'unable to parse certificate: '}${certificate}`
      : 'Refusing to import non-CA certificate';
  throw errorResponse(`Error parsing issuer ${index}: ${reason}\n${toPem(type, bytes)}\n`);
}

function findKey(storage: Storage, publicKey: KeyObject): string | undefined {
  const wanted = publicKey.export({ type: 'spki', format: 'pem' });
  return storage.list('key/').find(id => {
    const stored = createPublicKey(createPrivateKey(storage.get(`key/${id}`) as string));
    return stored.export({ type: 'spki', format: 'pem' }) === wanted;
  });
}

function importKey({ storage, core }: Place, key: KeyObject): Imported {
  const known = findKey(storage, createPublicKey(key));
  if (known !== undefined) return { id: known, isNew: false };
  const id = core.random.uuid();
  saveKey(storage, id, key.export({ type: 'pkcs8', format: 'pem' }).toString());
  for (const issuer of allIssuers(storage)) {
    if (issuer.keyId === '' && findKey(storage, new X509Certificate(issuer.pem).publicKey) === id)
      saveIssuer(storage, { ...issuer, keyId: id });
  }
  return { id, isNew: true };
}

function importIssuer({ storage, core }: Place, certificate: X509Certificate): Issuer & Imported {
  const pem = toPem('CERTIFICATE', certificate.raw);
  const known = allIssuers(storage).find(issuer => issuer.pem === pem);
  if (known) return { ...known, isNew: false };
  const issuer = {
    id: core.random.uuid(),
    name: '',
    pem,
    keyId: findKey(storage, certificate.publicKey) ?? '',
    usage: allUsages.filter(usage => usage !== 'crl-signing' || allowsCrlSigning(certificate)),
  };
  saveIssuer(storage, issuer);
  return { ...issuer, isNew: true };
}

/** Applies `default_follows_latest_issuer`, and returns warnings about the default that results. */
function settleDefault(storage: Storage, issuers: readonly (Issuer & Imported)[]): string[] {
  const warnings: string[] = [];
  const candidates = issuers.filter(({ isNew, keyId }) => isNew && keyId !== '');
  const [first, second] = candidates;
  if (first && issuersConfig(storage).default_follows_latest_issuer) {
    if (second === undefined) configureIssuers(storage, { default: first.id });
    else {
      warnings.push(
        'Default issuer left unchanged: could not select new issuer automatically as multiple imported issuers had key material in Vault.',
      );
    }
  }
  const current = findIssuer(storage);
  if (current?.keyId === '' && issuers.some(({ id }) => id === current.id))
    warnings.push(`The ${keylessDefault}`);
  if (second && candidates.some(({ id }) => id === current?.id)) {
    warnings.push(
      'The imported bundle contained multiple certs matching keys, the default issuer that was selected should be verified and manually changed if incorrect.',
    );
  }
  return warnings;
}

function idsOf(items: readonly Imported[], isNew: boolean): string[] | null {
  const ids = items.filter(item => item.isNew === isNew).map(({ id }) => id);
  return ids.length === 0 ? null : ids;
}

/** Adds the keys of a bundle, and its certificates as issuers, each with the stored key that fits it. */
function importBundle(
  call: Call<unknown>,
  bundle: string,
  allows: 'certificates' | 'keys too',
): LogicalResponse {
  const { storage, core } = call;
  const blocks = splitBundle(bundle, core.facts);
  if (blocks.keys.length > 0 && allows === 'certificates')
    throw errorResponse(
      'private keys found in the PEM bundle but not allowed by the path; use /issuers/import/bundle',
    );
  // OpenBao imports in a transaction. Vault keeps what precedes an invalid block.
  if (core.facts.openbao) {
    blocks.keys.forEach(keyIn);
    for (const [index, block] of blocks.certificates.entries()) authorityIn(block, index, core.facts);
  }
  const keys = blocks.keys.map((block, index) => importKey(call, keyIn(block, index)));
  const issuers = blocks.certificates.map((block, index) =>
    importIssuer(call, authorityIn(block, index, core.facts)),
  );
  const aboutDefault = settleDefault(storage, issuers);
  const hasNewIssuer = issuers.some(({ isNew }) => isNew);
  if (hasNewIssuer) rebuildCrls(storage, core.now());
  const aboutCrls = hasNewIssuer ? crlWarnings(storage) : [];
  return {
    data: {
      existing_issuers: idsOf(issuers, false),
      existing_keys: idsOf(keys, false),
      imported_issuers: idsOf(issuers, true),
      imported_keys: idsOf(keys, true),
      mapping: Object.fromEntries(issuers.map(({ id, keyId }) => [id, keyId])),
    },
    warnings: core.facts.openbao
      ? [...aboutDefault, ...urlWarnings(storage), ...aboutCrls]
      : [...aboutCrls, ...aboutDefault, ...urlWarnings(storage)],
  };
}

const importWithKeys: EndpointSpec<'', { readonly pem_bundle: 'string' }> = {
  fields: { pem_bundle: 'string' },
  run: call => importBundle(call, call.input.pem_bundle ?? '', 'keys too'),
};

export const importRoutes: RouteTable = endpoints({
  'POST /{+pki}/config/ca': importWithKeys,
  'POST /{+pki}/issuers/import/bundle': importWithKeys,
  'POST /{+pki}/issuers/import/cert': {
    fields: { pem_bundle: 'string' },
    run: call => importBundle(call, call.input.pem_bundle ?? '', 'certificates'),
  },
  'POST /{+pki}/intermediate/set-signed': {
    fields: { certificate: 'string' },
    run: call => importBundle(call, call.input.certificate ?? '', 'certificates'),
  },
});
