/** What the OpenAPI document of a server says about a field. */
export interface FieldSchema {
  readonly type?: string;
  readonly format?: string;
  readonly enum?: readonly unknown[];
  readonly items?: FieldSchema;
}

// No value names a host other than the mock, since a server may connect to what it is given.
const texts = [
  'bogus',
  'Two Words',
  '*',
  '-1',
  'a:b',
  '10.0.0.0/33',
  'http://{mock}/x',
  'http://{mock}/%zz',
  '{{.Name',
  '(a[',
  '-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----',
  'x'.repeat(600),
];

/** Valid, invalid and empty values for a field. Only a server knows which are which. */
export function valuesFor(schema: FieldSchema): readonly unknown[] {
  const always = ['', null, { a: 'b' }, ...(schema.enum ?? [])];
  if (schema.format === 'duration' || schema.format === 'seconds')
    return [...always, 0, 1, -1, '90m', '1d', '9000h', 'soon', true];
  switch (schema.type) {
    case 'boolean':
      return [...always, true, false, 'yes'];
    case 'integer':
    case 'number':
      return [...always, 0, 1, -1, -2, 1.5, 70_000, 'many'];
    case 'object':
      return [...always, {}, 'bogus', 'a=b', ['a'], { a: 1 }, { a: { b: [] } }, { '': '' }];
    case 'array':
      return [...always, [], [''], ['a', 'a'], ['*', 'a'], [['a']], 7, 'root', '10.0.0.0/8', ...texts];
    default:
      return [...always, 7, ['a'], ...texts];
  }
}

export function isEmpty(value: unknown): boolean {
  return ['""', 'null', '[]', '{}'].includes(JSON.stringify(value));
}
