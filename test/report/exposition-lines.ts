/** The series of an exposition by their exact text (`name{label="value"}`); throws where one is given twice. */
export function seriesOf(text: string): Map<string, number> {
  const series = new Map<string, number>();
  for (const line of text.split('\n')) {
    if (line === '' || line.startsWith('#')) continue;
    const at = line.lastIndexOf(' ');
    const key = line.slice(0, at);
    if (series.has(key)) throw new Error(`twice: ${key}`);
    series.set(key, Number(line.slice(at + 1)));
  }
  return series;
}

const name = '[a-zA-Z_:][a-zA-Z0-9_:]*';
const label = '[a-zA-Z_][a-zA-Z0-9_]*="(?:[^"\\\\\\n]|\\\\["\\\\n])*"';
const sample = new RegExp(`^(${name})(\\{${label}(?:,${label})*\\})? (-?[0-9.]+(?:e[+-]?[0-9]+)?)$`);
const reserved = /_(total|created|count|sum|bucket|gcount|gsum)$/;

/** Lists the violations of OpenMetrics 1.0 in a page of gauges and counters. */
export function openMetricsFaults(text: string): string[] {
  const faults: string[] = [];
  if (!text.endsWith('\n# EOF\n')) faults.push('does not end with # EOF and a line break');
  const seen = new Set<string>();
  const given = new Set<string>();
  let family = '';
  let type = '';
  const checkHelp = (metric: string, help: string) => {
    if (seen.has(metric)) faults.push(`${metric} is interrupted or given twice`);
    if (/(?<!\\)(?:\\\\)*\\[^\\"n]|(?<!\\)"/.test(help)) faults.push(`help of ${metric} is not escaped`);
    seen.add(metric);
    [family, type] = [metric, ''];
  };
  const checkType = (metric: string, declared: string) => {
    if (metric !== family) faults.push(`type of ${metric} without its help`);
    if (declared !== 'gauge' && declared !== 'counter') faults.push(`${metric} has the type ${declared}`);
    if (reserved.test(metric)) faults.push(`${metric} has a reserved suffix`);
    type = declared;
  };
  const checkSample = (line: string) => {
    const [, metric = '', labels = ''] = sample.exec(line) ?? [];
    if (metric === '') faults.push(`not a line: ${line}`);
    else if (type === '' || metric !== (type === 'counter' ? `${family}_total` : family))
      faults.push(`${metric} is listed under ${family}`);
    if (given.has(metric + labels)) faults.push(`twice: ${metric}${labels}`);
    given.add(metric + labels);
  };
  for (const line of text.slice(0, -'# EOF\n'.length).split('\n').slice(0, -1)) {
    const [, keyword, metric = '', rest = ''] = /^# (HELP|TYPE) (\S+) (.+)$/.exec(line) ?? [];
    if (keyword === 'HELP') checkHelp(metric, rest);
    else if (keyword === 'TYPE') checkType(metric, rest);
    else checkSample(line);
  }
  return faults;
}
