// What anyone would write without a library: kept connections and JSON.parse.
export function open(address, token) {
  const { protocol, hostname: host, port } = new URL(address);
  const { Agent, request } = process.getBuiltinModule(protocol === 'https:' ? 'node:https' : 'node:http');
  const headers = { 'X-Vault-Token': token, 'X-Vault-Request': 'true' };
  const agent = new Agent({ keepAlive: true, maxSockets: 256 });
  const options = { host, port, path: '/v1/secret/data/app', headers, agent };
  return () =>
    new Promise((resolve, reject) => {
      const outgoing = request(options, incoming => {
        let text = '';
        incoming.setEncoding('utf8');
        incoming.on('data', piece => {
          text += piece;
        });
        incoming.on('end', () => resolve(JSON.parse(text).data));
        incoming.on('error', reject);
      });
      outgoing.on('error', reject);
      outgoing.end();
    });
}
