const { randomUUID } = require('node:crypto');
const { isVaultError } = require('@org/vault-lifecycle');

/** Returns a customer's API key, and creates one if there is none. Callers that race get the same key. */
async function apiKeyOf(vault, customer) {
  const kv = vault.withReads('leader').kv('secret');
  const path = `customers/${customer}`;
  try {
    await kv.write(path, { key: randomUUID() }, { cas: 0 });
  } catch (error) {
    if (!isVaultError(error, 'CHECK_AND_SET_FAILED')) throw error;
  }
  return (await kv.get(path)).data.key;
}

module.exports = { apiKeyOf };
