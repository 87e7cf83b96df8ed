import { expect, it, vi } from 'vitest';
import { observed, publish } from '../../../src/http/platform.ts';

it('publish builds no diagnostics message outside Node', () => {
  const message = vi.fn(() => ({}));
  publish('request', message);
  expect(message).not.toHaveBeenCalled();
  expect(observed('request')).toBe(false);
});
