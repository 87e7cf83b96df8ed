import { subscribe } from 'node:diagnostics_channel';
import { metrics, SpanKind, SpanStatusCode, trace } from '@opentelemetry/api';
import type { HttpEvent } from '@org/vault-lifecycle';

const name = '@org/vault-lifecycle';

/** Reports every client, session, cache and lease of this process. Call it once, after the SDK starts. */
export function instrumentVault(): void {
  const tracer = trace.getTracer(name);
  const meter = metrics.getMeter(name);
  const advice = { explicitBucketBoundaries: [0.001, 0.005, 0.025, 0.1, 0.5, 2.5, 10] };
  const duration = meter.createHistogram('vault.client.request.duration', { unit: 's', advice });
  const events = meter.createCounter('vault.client.events');

  subscribe(`${name}:request`, message => {
    const event = message as HttpEvent;
    if (event.type !== 'response' && event.type !== 'failure') return;
    const error = event.type === 'failure' ? event.code : event.status >= 400 && String(event.status);
    const attributes = {
      'vault.route': event.route,
      'vault.node': event.node,
      ...(event.type === 'response' && { 'http.response.status_code': event.status }),
      ...(error && { 'error.type': error }),
    };
    duration.record(event.durationMs / 1000, attributes);
    // The event comes after the attempt, in the context of the caller.
    const now = performance.now();
    tracer
      .startSpan(event.route, { kind: SpanKind.CLIENT, startTime: now - event.durationMs, attributes })
      .setStatus({ code: error ? SpanStatusCode.ERROR : SpanStatusCode.UNSET })
      .end(now);
  });

  for (const channel of ['retry', 'login', 'renewal', 'cache', 'lease']) {
    subscribe(`${name}:${channel}`, event =>
      events.add(1, { channel, type: (event as { type: string }).type }),
    );
  }
}
