import { expect, it, vi } from 'vitest';
import { observed, publish } from '../../../src/http/platform.ts';

it('outside Node, publishing to diagnostics_channel is a no-op that does not even build the message', () => {
  const message = vi.fn(() => ({}));
  publish('request', message);
  expect(message).not.toHaveBeenCalled();
  expect(observed('request')).toBe(false);
});
