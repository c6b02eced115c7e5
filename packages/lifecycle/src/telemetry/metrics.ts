import { collectDefaultMetrics, Registry } from 'prom-client';

/** Each sample of the event loop's delay wakes the process. The library's default takes 100 per second. */
const DELAY_SAMPLED_EVERY_MS = 1_000;
/** Without a sample, the minimum is larger than this, and the mean is no number. */
const NO_SAMPLE_SECONDS = 1e9;
const DELAY_STATISTIC = /^nodejs_eventloop_lag_(min|max|mean|p\d+)_seconds$/;

/** Several services can share a process, and its collectors. */
let processMetrics: Registry | undefined;

/** The metrics of one service, with those of its process. Every metric has the label `service`. */
export function newRegistry(service: string): Registry {
  processMetrics ??= collectProcessMetrics();
  const registry = Registry.merge([processMetrics]);
  registry.setDefaultLabels({ service });
  return registry;
}

function collectProcessMetrics(): Registry {
  const register = new Registry();
  collectDefaultMetrics({ register, eventLoopMonitoringPrecision: DELAY_SAMPLED_EVERY_MS });
  for (const { name } of register.getMetricsAsArray()) {
    const metric = register.getSingleMetric(name);
    if (metric === undefined || !DELAY_STATISTIC.test(name)) continue;
    // Node reports the time between two samples. Only the part beyond their interval is a delay.
    const read = metric.get.bind(metric);
    metric.get = async () => {
      const { values, ...rest } = await read();
      const delay = (seconds: number) =>
        seconds < NO_SAMPLE_SECONDS ? Math.max(0, seconds - DELAY_SAMPLED_EVERY_MS / 1_000) : 0;
      return { ...rest, values: values.map((sample) => ({ ...sample, value: delay(sample.value) })) };
    };
  }
  return register;
}
