import { describe, expect, it } from 'vitest';
import { double, invert, multiply } from '../../../src/shamir/gf256.ts';
import { times } from './textbook.ts';

describe('GF(256)', () => {
  it('multiplies all 65,536 pairs like the reference implementation', () => {
    let wrong = 0;
    for (let a = 0; a < 256; a++) for (let b = 0; b < 256; b++) if (multiply(a, b) !== times(a, b)) wrong++;
    expect(wrong).toBe(0);
  });

  it('inverts every nonzero byte, and returns 0 for 0', () => {
    for (let a = 1; a < 256; a++) expect(times(a, invert(a))).toBe(1);
    expect(invert(0)).toBe(0);
  });

  it('double(a) equals a times 2 for every byte', () => {
    for (let a = 0; a < 256; a++) expect(double(a)).toBe(times(a, 2));
  });

  // FIPS 197 section 4.2 (57*83, 57*13) and the checks in the server's own shamir package (3*7).
  it('agrees with the products printed in FIPS 197 and in the tests of the server', () => {
    expect(multiply(0x57, 0x83)).toBe(0xc1);
    expect(multiply(0x57, 0x13)).toBe(0xfe);
    expect(multiply(0x03, 0x07)).toBe(0x09);
    expect(invert(0x53)).toBe(0xca);
  });
});
