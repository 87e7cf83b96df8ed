import type { OptionTable } from '../../core/options/table.ts';
import type { KeyStore } from '../../seal/stores/key-store.ts';

export const prepareOptions: OptionTable<NonNullable<Parameters<KeyStore['prepare']>[0]>> = {
  signal: 'value',
};
