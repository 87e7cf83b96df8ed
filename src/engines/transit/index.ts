/** The transit engine: encryption and signatures with keys that stay on the server. */
export type {
  TransitKey,
  TransitKeyConfig,
  TransitKeyRequest,
  TransitKeySettings,
  TransitKeyType,
  TransitPublicKey,
} from './key-types.ts';
export { parseTransitValue } from './parse-transit-value.ts';
export { type Transit, transit } from './transit.ts';
export type { TransitKeys } from './transit-keys.ts';
export type {
  DataKey,
  DataKeyOptions,
  DecryptOptions,
  EncryptOptions,
  HmacOptions,
  RewrapOptions,
  SignOptions,
  TransitBatchOptions,
  TransitBinding,
  TransitContext,
  TransitHash,
  TransitInput,
  TransitItems,
  TransitResults,
  TransitVersion,
  VerifyHmacOptions,
  VerifySignatureOptions,
} from './transit-types.ts';
