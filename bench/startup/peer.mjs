// Reads the secret with the client of bench/http/clients/ whose URL is the argument.
const { open } = await import(process.argv[2]);
console.log((await open(process.env.VAULT_ADDR, process.env.VAULT_TOKEN)()).data.password);
