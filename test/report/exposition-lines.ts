/** Parses a metrics page into values keyed by series (`name{label="value"}`). Throws on a duplicate series. */
export function parseExposition(text: string): Map<string, number> {
  const series = new Map<string, number>();
  for (const line of text.split('\n')) {
    if (line === '' || line.startsWith('#')) continue;
    const at = line.lastIndexOf(' ');
    const key = line.slice(0, at);
    if (series.has(key)) throw new Error(`duplicate series: ${key}`);
    series.set(key, Number(line.slice(at + 1)));
  }
  return series;
}

const name = '[a-zA-Z_:][a-zA-Z0-9_:]*';
const label = '[a-zA-Z_][a-zA-Z0-9_]*="(?:[^"\\\\\\n]|\\\\["\\\\n])*"';
const sample = new RegExp(`^(${name})(\\{${label}(?:,${label})*\\})? (-?[0-9.]+(?:e[+-]?[0-9]+)?)$`);
const reserved = /_(total|created|count|sum|bucket|gcount|gsum)$/;

/** Lists the violations of OpenMetrics 1.0 in a page of gauges and counters. */
export function checkOpenMetrics(text: string): string[] {
  const violations: string[] = [];
  if (!text.endsWith('\n# EOF\n')) violations.push('does not end with # EOF and a line break');
  const seenFamilies = new Set<string>();
  const seenSeries = new Set<string>();
  let family = '';
  let type = '';
  const checkHelp = (metric: string, help: string) => {
    if (seenFamilies.has(metric)) violations.push(`${metric} is interrupted or given twice`);
    if (/(?<!\\)(?:\\\\)*\\[^\\"n]|(?<!\\)"/.test(help)) violations.push(`help of ${metric} is not escaped`);
    seenFamilies.add(metric);
    [family, type] = [metric, ''];
  };
  const checkType = (metric: string, declared: string) => {
    if (metric !== family) violations.push(`type of ${metric} without its help`);
    if (declared !== 'gauge' && declared !== 'counter') violations.push(`${metric} has the type ${declared}`);
    if (reserved.test(metric)) violations.push(`${metric} has a reserved suffix`);
    type = declared;
  };
  const checkSample = (line: string) => {
    const [, metric = '', labels = ''] = sample.exec(line) ?? [];
    if (metric === '') violations.push(`not a line: ${line}`);
    else if (type === '' || metric !== (type === 'counter' ? `${family}_total` : family))
      violations.push(`${metric} is listed under ${family}`);
    if (seenSeries.has(metric + labels)) violations.push(`twice: ${metric}${labels}`);
    seenSeries.add(metric + labels);
  };
  for (const line of text.slice(0, -'# EOF\n'.length).split('\n').slice(0, -1)) {
    const [, keyword, metric = '', rest = ''] = /^# (HELP|TYPE) (\S+) (.+)$/.exec(line) ?? [];
    if (keyword === 'HELP') checkHelp(metric, rest);
    else if (keyword === 'TYPE') checkType(metric, rest);
    else checkSample(line);
  }
  return violations;
}
