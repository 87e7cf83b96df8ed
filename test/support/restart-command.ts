import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';

export interface RestartCommand extends AsyncDisposable {
  /** A request for `${url}/ID` restarts that node. */
  readonly url: string;
  /** A shell command that restarts the node `$NODE_ID`. */
  readonly command: string;
}

/** Lets another process restart the nodes that a test has started, in place of ssh and systemd. */
export async function restartCommand(restart: (id: string) => unknown): Promise<RestartCommand> {
  const server = createServer(async ({ url = '' }, response) => {
    try {
      await restart(url.slice(1));
      response.end();
    } catch {
      response.destroy();
    }
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  return {
    url,
    command: `"${process.execPath}" -e "fetch('${url}/$NODE_ID').catch(() => process.exit(1))"`,
    [Symbol.asyncDispose]: async () => void server.close().closeAllConnections(),
  };
}
