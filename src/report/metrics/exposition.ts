import { Counter, Gauge, Registry } from '@prometheus-io/client';
import { type ExpositionFormat, expositionTypes } from './exposition-format.ts';
import type { ExportedFamily } from './metric-family.ts';

/** Uses a new registry for each call, so that the series of removed members disappear. */
export function writeExposition(families: readonly ExportedFamily[], format: ExpositionFormat): Promise<string> {
  const registry = new Registry();
  registry.setContentType(expositionTypes[format] as never);
  for (const { name, type, help, series } of families) {
    if (series.length === 0) continue;
    const labelNames = [...new Set(series.flatMap(({ labels }) => Object.keys(labels)))];
    // OpenMetrics requires quotes in help text to be escaped, and the text format forbids that.
    const options = { name, help: help.replaceAll('"', "'"), labelNames, registers: [registry] };
    if (type === 'counter') {
      const counter = new Counter(options);
      for (const { labels, value } of series) counter.inc(labels, value);
    } else {
      const gauge = new Gauge(options);
      for (const { labels, value } of series) gauge.set(labels, value);
    }
  }
  return registry.metrics();
}
