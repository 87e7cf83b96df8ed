// Shamir's secret sharing on plain bytes. It must not depend on Node, the network or a server.
export { combine } from './combine.ts';
export { diagnose } from './diagnose.ts';
export { recover } from './recover.ts';
export { reissue } from './reissue.ts';
export { ShamirError } from './shamir-error.ts';
export { formatShare, parseShare, type ShareFormat } from './share-text.ts';
export { type Random, type Scheme, type SplitOptions, split } from './split.ts';
export type {
  Agreement,
  BadReason,
  BadShare,
  Diagnosis,
  Recovery,
  Undecided,
  UndecidedReason,
} from './verdict.ts';
