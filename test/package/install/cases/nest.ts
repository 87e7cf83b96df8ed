import { match } from 'node:assert/strict';
import { background } from '../background.ts';
import type { Cases } from '../project.ts';

/** Replaces the generated program and its tests. Imports end in `extension`, as the generated ones do. */
function sources(extension: string): Record<string, string> {
  const testingModule = `import { Test } from '@nestjs/testing';
    import { VaultClient } from '@org/vault-lifecycle';
    import { createFakeVault } from '@org/vault-lifecycle/testing';
    import { AppModule } from '../src/app.module${extension}';
    const fake = createFakeVault();
    const compile = (vault: VaultClient) =>
      Test.createTestingModule({ imports: [AppModule] }).overrideProvider(VaultClient).useValue(vault).compile();`;
  return {
    'app/src/main.ts': `import { NestFactory } from '@nestjs/core';
      import { AppModule } from './app.module${extension}';
      void NestFactory.create(AppModule).then(async app => {
        await app.listen(0, '127.0.0.1');
        console.log(await app.getUrl());
      });`,
    'app/src/app.controller.ts': `import { Controller, Get } from '@nestjs/common';
      import { VaultClient } from '@org/vault-lifecycle';
      @Controller()
      export class AppController {
        constructor(private readonly vault: VaultClient) {}
        @Get() status() { return this.vault.sys.sealStatus(); }
      }`,
    'app/src/app.module.ts': `import { Module } from '@nestjs/common';
      import { VaultClient } from '@org/vault-lifecycle';
      import { AppController } from './app.controller${extension}';
      const useFactory = () => new VaultClient({ address: JSON.parse(process.env.SERVER!).address });
      @Module({ controllers: [AppController], providers: [{ provide: VaultClient, useFactory }] })
      export class AppModule {}`,
    'app/src/app.controller.spec.ts': `${testingModule}
      import { AppController } from './app.controller${extension}';
      it('injects the client', async () => {
        const module = await compile(new VaultClient({ address: fake.url, transport: fake.transport }));
        expect(await module.get(AppController).status()).toMatchObject({ sealed: false });
      }, 300_000);`,
    'app/test/app.e2e-spec.ts': `${testingModule}
      import request from 'supertest';
      it('reaches the fake on a port', async () => {
        const server = await fake.listen();
        const app = (await compile(new VaultClient({ address: server.url }))).createNestApplication();
        try {
          await request(await app.listen(0, '127.0.0.1')).get('/').expect(200, /"sealed":false/);
        } finally {
          await Promise.all([app.close(), server.close()]);
        }
      }, 300_000);`,
  };
}

/** Tests, builds and starts the project of `nest new`, with its configuration unchanged. */
function generated(major: 11 | 12, extension: string, flags = ''): Cases[string] {
  return async project => {
    await project.use(`nestjs-${major}`);
    await project.run(`nest new app --package-manager npm --skip-git --skip-install ${flags}`);
    await project.run('cd app && npm install --prefer-offline "$TARBALL"');
    project.write(sources(extension));
    await project.run('cd app && npm test && npm run test:e2e && npm run build');
    await using running = background(project, 'npm run --prefix app start:prod');
    const address = await running.waitForOutput(/http:\/\/127\.0\.0\.1:\d+/);
    match(await (await fetch(address)).text(), /"sealed":false/);
  };
}

export const nest: Cases = {
  // CommonJS with Jest.
  'nestjs-11': generated(11, ''),
  // ES modules with Vitest.
  'nestjs-12': generated(12, '.js'),
  'nestjs-12-cjs': generated(12, '', '--type cjs'),
};
