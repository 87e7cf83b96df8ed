import { once } from 'node:events';
import { createSecureServer } from 'node:http2';
import { createServer } from 'node:https';
import { inspect } from 'node:util';
import { expect, it, vi } from 'vitest';
import { httpsAgent, httpsServer, serveCertificate } from '../../../../src/node/certificates/index.ts';
import { onFake } from './on-fake.ts';
import { listen, mountPki, peerSerial, visit } from './tools.ts';

it.each([true, false])(
  'both sides of mutual TLS present their newest certificate, with keepAlive %s',
  async keepAlive => {
    const { open, root } = await onFake();
    const [ours, theirs] = [await open(), await open()];
    const port = await listen(
      httpsServer(ours, { requestCert: true, trustIssuer: true }, (request, response) =>
        response.end(peerSerial(request.socket)),
      ),
    );
    const agent = httpsAgent(theirs, { trustIssuer: true, keepAlive });
    for (const renewed of [[], [theirs], [ours, theirs]]) {
      for (const each of renewed) await each.renew();
      expect(await visit({ port, agent })).toMatchObject({
        serial: ours.current.serialNumber,
        body: theirs.current.serialNumber,
      });
    }
    expect(inspect(agent, { depth: 9 })).not.toContain('PRIVATE');
    await mountPki(root, 'other');
    const stranger = await open({ mount: 'other' });
    const { ca } = ours.current;
    await expect(visit({ port, ca })).rejects.toThrow();
    await expect(visit({ port, agent: httpsAgent(stranger, { ca }) })).rejects.toThrow();
    await expect(visit({ port, agent: httpsAgent(theirs) })).rejects.toThrow('self-signed');
  },
);

it('an in-flight httpsAgent request survives a certificate renewal, and its connection is not reused', async () => {
  const tls = await (await onFake()).open();
  const server = httpsServer(tls);
  let connections = 0;
  server.on('secureConnection', () => connections++);
  const target = { port: await listen(server), agent: httpsAgent(tls, { trustIssuer: true }) };
  const running = visit(target);
  const [, held] = await once(server, 'request');
  await tls.renew();
  held.end('late');
  expect((await running).body).toBe('late');
  server.on('request', (_request, response) => response.end());
  await visit(target);
  await visit(target);
  expect(connections).toBe(2);
  expect(Object.values(target.agent.freeSockets).flat()).toHaveLength(1);
});

it('serveCertificate installs each new certificate in an existing server until the updates are stopped', async () => {
  const tls = await (await onFake()).open();
  const server = createSecureServer({ allowHTTP1: true }, (_request, response) => response.end());
  const stop = serveCertificate(server, tls);
  const { ca, serialNumber } = await tls.renew();
  stop();
  await tls.renew();
  expect((await visit({ port: await listen(server), ca })).serial).toBe(serialNumber);
});

it('httpsServer rejects the unawaited promise of certificate(), and serveCertificate rejects a server created with the "ca" option', async () => {
  const opening = (await onFake()).open();
  expect(() => httpsServer(opening as never)).toThrow('await certificate');
  const tls = await opening;
  expect(() => serveCertificate(createServer({ ca: tls.current.ca }), tls)).toThrow('options.ca');
});

it("serveCertificate emits a warning and retries if the server's setSecureContext() fails", async () => {
  const warn = vi.spyOn(process, 'emitWarning').mockImplementation(() => {});
  const { open, clock } = await onFake();
  const tls = await open();
  const server = httpsServer(tls, {}, (_request, response) => response.end());
  vi.spyOn(server, 'setSecureContext').mockImplementationOnce(() => {
    throw new Error('key too small');
  });
  const { ca, serialNumber } = await tls.renew();
  await clock.advance(1000);
  expect(warn.mock.calls).toEqual([
    [expect.stringContaining('key too small'), { code: 'VAULT_LIFECYCLE_TLS' }],
  ]);
  expect((await visit({ port: await listen(server), ca })).serial).toBe(serialNumber);
});
