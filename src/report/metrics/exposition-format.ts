export type ExpositionFormat = 'text' | 'openmetrics';

export const expositionTypes: Readonly<Record<ExpositionFormat, string>> = {
  text: 'text/plain; version=0.0.4; charset=utf-8',
  openmetrics: 'application/openmetrics-text; version=1.0.0; charset=utf-8',
};

/** Returns plain text unless the Accept header lists OpenMetrics 1.0 with at least the same weight. */
export function negotiateFormat(accept: string | undefined): ExpositionFormat {
  let openMetricsWeight = 0;
  let textWeight = 0;
  for (const range of (accept ?? '').slice(0, 1000).toLowerCase().split(',')) {
    const [type = '', ...parameters] = range.split(';').map((part) => part.trim());
    const weight = Number(parameters.find((part) => part.startsWith('q='))?.slice(2) ?? 1) || 0;
    const version = parameters.find((part) => part.startsWith('version='))?.slice(8);
    if (type === 'application/openmetrics-text' && (version === undefined || version === '1.0.0'))
      openMetricsWeight = Math.max(openMetricsWeight, weight);
    if (type === 'text/plain') textWeight = Math.max(textWeight, weight);
  }
  return openMetricsWeight > 0 && openMetricsWeight >= textWeight ? 'openmetrics' : 'text';
}
