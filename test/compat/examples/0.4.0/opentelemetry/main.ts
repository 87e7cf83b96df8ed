import { metrics, trace } from '@opentelemetry/api';
import { OTLPMetricExporter } from '@opentelemetry/exporter-metrics-otlp-http';
import { OTLPTraceExporter } from '@opentelemetry/exporter-trace-otlp-http';
import { resourceFromAttributes } from '@opentelemetry/resources';
import { MeterProvider, PeriodicExportingMetricReader } from '@opentelemetry/sdk-metrics';
import { BatchSpanProcessor, NodeTracerProvider } from '@opentelemetry/sdk-trace-node';
import { openSession, VaultClient } from '@org/vault-lifecycle';
import { appRoleFromEnv, fromEnv } from '@org/vault-lifecycle/node';
import { instrumentVault } from './instrument-vault.ts';

const resource = resourceFromAttributes({ 'service.name': 'shop' });
const spanProcessors = [new BatchSpanProcessor(new OTLPTraceExporter())];
const readers = [new PeriodicExportingMetricReader({ exporter: new OTLPMetricExporter() })];
const tracing = new NodeTracerProvider({ resource, spanProcessors });
const metering = new MeterProvider({ resource, readers });
tracing.register();
metrics.setGlobalMeterProvider(metering);
instrumentVault();

try {
  await using session = await openSession(new VaultClient(fromEnv()), appRoleFromEnv());
  const kv = session.vault.kv('secret');
  await trace
    .getTracer('shop')
    .startActiveSpan('checkout', span => kv.get('app/db').finally(() => span.end()));
} finally {
  await Promise.all([tracing.shutdown(), metering.shutdown()]);
}
