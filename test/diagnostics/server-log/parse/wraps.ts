import { at, iso } from './entries.ts';

type Wrap = (lines: readonly string[], name: string) => string;
const each =
  (wrap: (line: string, name: string) => string | object, heading = ''): Wrap =>
  (lines, name) =>
    heading +
    lines
      .map((line) => wrap(line, name))
      .map((one) => (typeof one === 'string' ? one : json(one)))
      .join('\n');
export const json = JSON.stringify;
export const cell = (text: string) => `"${text.replaceAll('"', '""')}"`;
const ns = `${at}000000`;
export const k8s = (name: string) => ({
  pod_name: `${name}-cp-1`,
  container_name: name,
  host: 'cp-1',
  labels: { tier: 'a' },
});
const hits = (lines: readonly string[], name: string) => ({
  took: 3,
  hits: {
    total: { value: 3 },
    hits: lines.map((message) => ({
      _index: 'logs',
      _source: { '@timestamp': iso, message, kubernetes: { pod: { name: `${name}-cp-1` }, container: { name } } },
      sort: [1],
    })),
  },
});
const loki = (lines: readonly string[], name: string) => ({
  status: 'success',
  data: {
    resultType: 'streams',
    result: [{ stream: { pod: `${name}-cp-1`, container: name }, values: lines.map((line) => [ns, line]) }],
    stats: { summary: { bytes: 1 } },
  },
});
const grafana = (lines: readonly string[], name: string) =>
  lines.map((line) => ({ line, timestamp: ns, fields: { pod: `${name}-cp-1` } }));
const halves = (line: string) => [line.slice(0, line.length / 2), line.slice(line.length / 2)];

/** With the source that each names, and whether it has a time. */
export const named: readonly (readonly [string, Wrap, string | undefined, boolean])[] = [
  ['RFC 3164', each((line, name) => `<30>Dec 22 07:19:19 cp-1 ${name}[8]: ${line}`), 'cp-1', true],
  [
    'rsyslog without a pid',
    each((line, name) => `Dec 22 07:19:19 cp-1 ${name}: ${line.replace('\t', '#011')}`),
    'cp-1',
    true,
  ],
  ['rsyslog with ISO times', each((line, name) => `2026-12-22T08:19:19.631+01:00 cp-1 ${name}: ${line}`), 'cp-1', true],
  ['RFC 5424', each((line, name) => `<30>1 ${iso} cp-1 ${name} 8 - [a b="c"] ${line}`), 'cp-1', true],
  ['the journal without hosts', each((line, name) => `Dec 22 07:19:19 ${name}[8]: ${line}`), undefined, true],
  ['kubectl --prefix', each((line, name) => `[pod/${name}-cp-1/${name}] ${line}`), 'etcd-cp-1', false],
  ['kubectl with both', each((line, name) => `[pod/${name}-cp-1/${name}] ${iso} ${line}`), 'etcd-cp-1', true],
  ['stern', each((line, name) => `${name}-cp-1 ${name} ${line}`), 'etcd-cp-1', false],
  [
    'stern with colours, namespace and time',
    each(
      (line, name) => `\x1b[32mkube-system\x1b[0m \x1b[32m${name}-cp-1\x1b[0m \x1b[1;36m${name}\x1b[0m ${iso} ${line}`,
    ),
    'etcd-cp-1',
    true,
  ],
  ['docker compose', each((line, name) => `${name}-1  | ${line}`), 'etcd-1', false],
  ['docker compose -t', each((line, name) => `\x1b[36mapp_${name}_1  |\x1b[0m ${iso} ${line}`), 'app_etcd_1', true],
  ['goreman', each((line, name) => `07:19:19 ${name}1 | ${line}`), 'etcd1', false],
  [
    'grep -Hn in a system log',
    each((line, name) => `/var/log/syslog:12:Dec 22 07:19:19 cp-1 ${name}[8]: ${line}`),
    'cp-1',
    true,
  ],
  [
    'grep -r in the logs of pods',
    each((line, name) => `/var/log/pods/kube-system_${name}-cp-1_0a/${name}/0.log:${iso} stderr F ${line}`),
    'etcd-cp-1',
    true,
  ],
  [
    'k0s in the journal',
    each(
      (line, name) =>
        `Dec 22 07:19:19 cp-1 k0s[8]: time="2026-12-22 07:19:19" level=info msg=${json(line)} component=${name} stream=stderr`,
    ),
    'cp-1',
    true,
  ],
  ['Fluent Bit', each((log, name) => ({ date: at / 1000, log, kubernetes: k8s(name) })), 'etcd-cp-1', true],
  [
    'Fluent Bit to a file',
    each((log, name) => `kube.var.log: [${at / 1000}, ${json({ log, kubernetes: k8s(name) })}]`),
    'etcd-cp-1',
    true,
  ],
  [
    'Fluent Bit to its output',
    each(
      (log, name) =>
        `[0] kube.var: [[${at / 1000}, {}], {"stream"=>"stderr", "log"=>"${log}", "kubernetes"=>{"pod_name"=>"${name}-cp-1", "container_name"=>"${name}"}}]`,
    ),
    'etcd-cp-1',
    true,
  ],
  ['Fluentd', each((log, name) => `${iso}\tkube.var\t${json({ log, kubernetes: k8s(name) })}`), 'etcd-cp-1', true],
  ['logcli', each((line, name) => `${iso} {container="${name}", pod="${name}-cp-1"}    ${line}`), 'etcd-cp-1', true],
  [
    'logcli -o jsonl',
    each((line, name) => ({ labels: { pod: `${name}-cp-1` }, line, timestamp: iso })),
    'etcd-cp-1',
    true,
  ],
  ["Grafana's JSON", (...all) => json(grafana(...all)), 'etcd-cp-1', true],
  ["Grafana's JSON for people", (...all) => json(grafana(...all), null, 2), 'etcd-cp-1', true],
  ["Loki's answer", (...all) => json(loki(...all)), 'etcd-cp-1', true],
  ["Loki's answer for people", (...all) => json(loki(...all), null, 2), 'etcd-cp-1', true],
  ["Elasticsearch's answer", (...all) => json(hits(...all)), 'etcd-cp-1', true],
  [
    "Elasticsearch's answer for people",
    (...all) => json(hits(...all), null, 2).replaceAll('": ', '" : '),
    'etcd-cp-1',
    true,
  ],
  [
    "Elasticsearch's hits, one a line",
    (...all) =>
      hits(...all)
        .hits.hits.map((hit) => json(hit))
        .join('\n'),
    'etcd-cp-1',
    true,
  ],
  [
    "Grafana's CSV",
    each(
      (line, name) => `${cell(json({ pod: `${name}-cp-1` }))},2026-12-22 08:19:19,${cell(line)},${ns}`,
      'sep=,\n"labels","Time","Line","tsNs"\n',
    ),
    'etcd-cp-1',
    true,
  ],
  [
    "Kibana's CSV with semicolons",
    each(
      (line, name) => `"Dec 22, 2026 @ 07:19:19.631";${cell(line)};${name}-cp-1`,
      '"@timestamp";message;"kubernetes.pod.name"\n',
    ),
    'etcd-cp-1',
    true,
  ],
  [
    'a cell with all lines',
    (lines, name) => `time,container,log\n${iso},${name},${cell(lines.join('\n'))}`,
    'etcd',
    true,
  ],
];

export const unnamed: typeof named = [
  ['nothing', each((line) => line), undefined, false],
  ['kubectl --timestamps', each((line) => `2026-12-22T07:19:19.631000000Z ${line}`), undefined, true],
  ['grep -n', each((line) => `12:${line}`), undefined, false],
  ['grep -H -A', each((line) => `etcd.log-12-${line}`), undefined, false],
  ['talosctl', each((line) => `10.0.0.1: ${line}`), '10.0.0.1', false],
  ['containerd', each((line) => `${iso} stderr F ${line}`), undefined, true],
  [
    'containerd in parts',
    each((line) =>
      halves(line)
        .map((part, last) => `${iso} stderr ${last ? 'F' : 'P'} ${part}`)
        .join(`\n${iso} stdout F x\n`),
    ),
    undefined,
    true,
  ],
  ['Docker', each((line) => ({ log: `${line}\n`, stream: 'stderr', time: iso })), undefined, true],
  [
    'Docker in parts',
    each((line) =>
      halves(`${line}\n`)
        .map((log) => json({ log, stream: 'stderr', time: iso }))
        .join('\n'),
    ),
    undefined,
    true,
  ],
  [
    'containerd in Fluent Bit, with spaces',
    each((line) => `{"@timestamp": 1.5, "log": ${json(`${iso} stderr F ${line}`)}}`),
    undefined,
    true,
  ],
  [
    "Grafana's text",
    each((line) => `${at}\t${iso}\t${line}`, 'Common labels: {"a":"b"}\nLine limit: 1000\n\n'),
    undefined,
    true,
  ],
  ['TSV', each((line) => `${iso}\t${line}`, 'timestamp\tmessage\n'), undefined, true],
  ['a list of strings', (lines) => json(lines, null, 1), undefined, false],
  ['Markdown', (lines) => `Look:\n\`\`\`json\n${lines.join('\n')}\n\`\`\``, undefined, false],
  ['a quote', each((line) => `> > ${line}`), undefined, false],
  ['indentation', each((line) => `    ${line}`), undefined, false],
  ['spaces that do not break', each((line) => line.replaceAll(' ', '\u00a0')), undefined, false],
];
