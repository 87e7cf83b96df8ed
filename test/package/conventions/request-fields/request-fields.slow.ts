import { expect, it } from 'vitest';
import { compareFields, type RequestRow } from './compare-fields.ts';
import { coreRequests } from './core-requests.ts';
import { engineRequests } from './engine-requests.ts';

const rows: readonly RequestRow[] = [...coreRequests, ...engineRequests];
const planted: RequestRow = {
  type: `Omit<Engines.SshSignRequest, 'key_id' | 'cert_type'> & { cert_type: boolean; colour: string }`,
  operation: 'ssh write sign/{role}',
};
const differences = compareFields([...rows, planted]);

for (const [at, { operation, except = {} }] of rows.entries()) {
  it(`the request type of "${operation}" differs from the OpenAPI documents only in its exceptions`, () => {
    const expected = Object.values(except)
      .flat()
      .map(field => [field, expect.any(String)]);
    expect(differences[at]).toEqual(Object.fromEntries(expected));
  });
}

it('a missing field, a field of the wrong type and an unknown field are found', () => {
  expect(differences.at(-1)).toEqual({
    key_id: 'rejects string',
    cert_type: 'rejects string',
    colour: 'no server documents it',
  });
});
