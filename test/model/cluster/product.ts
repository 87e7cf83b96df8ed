import { VaultClient } from '../../../src/index.ts';
import * as lifecycle from '../../../src/lifecycle/index.ts';
import * as node from '../../../src/node/index.ts';

/** The SDK that the operator uses. A test can pass an older release, or one with an injected bug. */
export type Product = typeof lifecycle & typeof node & { readonly VaultClient: typeof VaultClient };

export const today: Product = { ...lifecycle, ...node, VaultClient };
