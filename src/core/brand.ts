/**
 * A class whose instances other copies of the package recognize. The brand is a string literal, because
 * minifiers rename classes, and a computed key or a call would keep an unused class in a bundle.
 */
interface Branded {
  readonly prototype: object;
  readonly vaultBrand: string;
}

/**
 * Implements `instanceof` across copies of the package. A program's own subclass only inherits its brand, so
 * it matches only its own instances.
 */
export function isInstance(type: Branded, value: unknown): boolean {
  if (typeof value !== 'object' || value === null) return false;
  const isOurs = Object.hasOwn(type, 'vaultBrand');
  for (let proto = Object.getPrototypeOf(value); proto !== null; proto = Object.getPrototypeOf(proto)) {
    if (proto === type.prototype) return true;
    if (isOurs && typeof proto.constructor === 'function' && proto.constructor.vaultBrand === type.vaultBrand)
      return true;
  }
  return false;
}
