import { VaultClient } from '../../../src/index.ts';
import * as lifecycle from '../../../src/lifecycle/index.ts';
import * as node from '../../../src/node/index.ts';

/** What the operator works with. A test can pass an older release, or one with a planted fault. */
export type Product = typeof lifecycle & typeof node & { readonly VaultClient: typeof VaultClient };

export const today: Product = { ...lifecycle, ...node, VaultClient };
