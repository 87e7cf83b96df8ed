/** Libraries that see requests and let them through, set up as their manuals say. What they record stays in memory. */
import http from 'node:http';
import https from 'node:https';

export interface Observed {
  /** Method and path of each request. */
  readonly requests: readonly string[];
  /** Everything that a tracer would send to its server. */
  readonly exported?: string;
}

/** Starts a library. The function that it returns does some work under it. */
type Observer = (origins: readonly string[]) => Promise<(work: () => Promise<void>) => Promise<Observed>>;

const line = (method: unknown, url: unknown): string =>
  `${method} ${new URL(String(url), 'http://localhost').pathname}`;

const openTelemetry: Observer = async () => {
  const { getNodeAutoInstrumentations } = await import('@opentelemetry/auto-instrumentations-node');
  const { NodeSDK } = await import('@opentelemetry/sdk-node');
  const { InMemorySpanExporter, SimpleSpanProcessor } = await import('@opentelemetry/sdk-trace');
  const exporter = new InMemorySpanExporter();
  const processor = new SimpleSpanProcessor({ exporter });
  new NodeSDK({
    autoDetectResources: false, // detectors query the metadata services of clouds
    spanProcessors: [processor],
    metricReaders: [],
    logRecordProcessors: [],
    instrumentations: [getNodeAutoInstrumentations()],
  }).start();
  return async work => {
    await work();
    await processor.forceFlush();
    const spans = exporter.getFinishedSpans();
    return {
      requests: spans
        .filter(({ instrumentationScope }) => instrumentationScope.name.endsWith('-http'))
        .map(({ attributes }) => line(attributes['http.request.method'], attributes['url.full'])),
      exported: JSON.stringify(
        spans.map(({ name, attributes, events, status }) => [name, attributes, events, status]),
      ),
    };
  };
};

const sentry: Observer = async ([origin = '']) => {
  const Sentry = await import('@sentry/node');
  const envelopes: unknown[] = [];
  const requests: string[] = [];
  const send = async (envelope: unknown) => {
    envelopes.push(envelope);
    return {};
  };
  Sentry.init({
    dsn: `${origin.replace('://', '://key@')}/1`,
    transport: () => ({ send, flush: async () => true }),
    spotlight: false,
    tracesSampleRate: 1,
    propagateTraceparent: true,
  })?.on('spanEnd', span => {
    const { attributes } = Sentry.spanToJSON(span);
    if (attributes['sentry.op'] === 'http.client')
      requests.push(line(attributes['http.request.method'], attributes['url.full']));
  });
  return async work => {
    await Sentry.startSpan({ name: 'service' }, work);
    Sentry.captureMessage('carries the breadcrumbs');
    await Sentry.flush();
    return { requests, exported: JSON.stringify(envelopes) };
  };
};

/** Adapts a library that reports each request to a listener. */
function listening(start: (see: (method: unknown, url: unknown) => void) => unknown): Observer {
  return async () => {
    const requests: string[] = [];
    await start((method, url) => requests.push(line(method, url)));
    return async work => {
      await work();
      return { requests };
    };
  };
}

const nock = (name: string): Observer =>
  listening(async see => {
    const { default: nock } = await import(name);
    nock.emitter.on('no match', ({ method, path, url }: Record<string, string>) => see(method, path ?? url));
  });

const msw = (name: string): Observer =>
  listening(async see => {
    const { http, passthrough } = await import(name);
    const { setupServer } = await import(`${name}/node`);
    const handler = http.all('*', ({ request }: { request: Request }) => {
      see(request.method, request.url);
      return passthrough();
    });
    setupServer(handler).listen();
  });

const spies: Observer = async () => {
  const { mock } = await import('node:test');
  const both = [mock.method(http, 'request'), mock.method(https, 'request')];
  return async work => {
    await work();
    return {
      requests: both.flatMap(spy => spy.mock.calls).map(({ result }) => line(result?.method, result?.path)),
    };
  };
};

export const observers: Readonly<Record<string, Observer>> = {
  opentelemetry: openTelemetry,
  sentry,
  'nock-13': nock('nock-13'),
  'nock-14': nock('nock-14'),
  'nock-15': nock('nock-15'),
  'msw-2': msw('msw-2'),
  'msw-3': msw('msw-3'),
  spies,
};
