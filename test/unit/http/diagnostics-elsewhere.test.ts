import { expect, it, vi } from 'vitest';
import { observed, publish } from '../../../src/http/platform.ts';

it('outside Node, publish does not build its diagnostics_channel message', () => {
  const message = vi.fn(() => ({}));
  publish('request', message);
  expect(message).not.toHaveBeenCalled();
  expect(observed('request')).toBe(false);
});
