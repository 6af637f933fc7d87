import { lineTimeIso, lineTimeMs } from './entries.ts';

type Wrapper = (lines: readonly string[], name: string) => string;
const wrapEachLine =
  (wrap: (line: string, name: string) => string | object, heading = ''): Wrapper =>
  (lines, name) =>
    heading +
    lines
      .map((line) => wrap(line, name))
      .map((wrapped) => (typeof wrapped === 'string' ? wrapped : toJson(wrapped)))
      .join('\n');
export const toJson = JSON.stringify;
export const quoteCsvCell = (text: string) => `"${text.replaceAll('"', '""')}"`;
const timestampNs = `${lineTimeMs}000000`;
export const makePodMetadata = (name: string) => ({
  pod_name: `${name}-cp-1`,
  container_name: name,
  host: 'cp-1',
  labels: { tier: 'a' },
});
const makeElasticResponse = (lines: readonly string[], name: string) => ({
  took: 3,
  hits: {
    total: { value: 3 },
    hits: lines.map((message) => ({
      _index: 'logs',
      _source: {
        '@timestamp': lineTimeIso,
        message,
        kubernetes: { pod: { name: `${name}-cp-1` }, container: { name } },
      },
      sort: [1],
    })),
  },
});
const makeLokiResponse = (lines: readonly string[], name: string) => ({
  status: 'success',
  data: {
    resultType: 'streams',
    result: [{ stream: { pod: `${name}-cp-1`, container: name }, values: lines.map((line) => [timestampNs, line]) }],
    stats: { summary: { bytes: 1 } },
  },
});
const makeGrafanaRows = (lines: readonly string[], name: string) =>
  lines.map((line) => ({ line, timestamp: timestampNs, fields: { pod: `${name}-cp-1` } }));
const splitInHalf = (line: string) => [line.slice(0, line.length / 2), line.slice(line.length / 2)];

/**
 * Envelopes that name the program which wrote a line. Each row has a title, the wrapper, the expected source, and
 * whether the envelope has a timestamp.
 */
export const namedEnvelopes: readonly (readonly [string, Wrapper, string | undefined, boolean])[] = [
  ['RFC 3164', wrapEachLine((line, name) => `<30>Dec 22 07:19:19 cp-1 ${name}[8]: ${line}`), 'cp-1', true],
  [
    'rsyslog without a pid',
    wrapEachLine((line, name) => `Dec 22 07:19:19 cp-1 ${name}: ${line.replace('\t', '#011')}`),
    'cp-1',
    true,
  ],
  [
    'rsyslog with ISO times',
    wrapEachLine((line, name) => `2026-12-22T08:19:19.631+01:00 cp-1 ${name}: ${line}`),
    'cp-1',
    true,
  ],
  ['RFC 5424', wrapEachLine((line, name) => `<30>1 ${lineTimeIso} cp-1 ${name} 8 - [a b="c"] ${line}`), 'cp-1', true],
  ['the journal without hosts', wrapEachLine((line, name) => `Dec 22 07:19:19 ${name}[8]: ${line}`), undefined, true],
  ['kubectl --prefix', wrapEachLine((line, name) => `[pod/${name}-cp-1/${name}] ${line}`), 'etcd-cp-1', false],
  [
    'kubectl with both',
    wrapEachLine((line, name) => `[pod/${name}-cp-1/${name}] ${lineTimeIso} ${line}`),
    'etcd-cp-1',
    true,
  ],
  ['stern', wrapEachLine((line, name) => `${name}-cp-1 ${name} ${line}`), 'etcd-cp-1', false],
  [
    'stern with colours, namespace and time',
    wrapEachLine(
      (line, name) =>
        `\x1b[32mkube-system\x1b[0m \x1b[32m${name}-cp-1\x1b[0m \x1b[1;36m${name}\x1b[0m ${lineTimeIso} ${line}`,
    ),
    'etcd-cp-1',
    true,
  ],
  ['docker compose', wrapEachLine((line, name) => `${name}-1  | ${line}`), 'etcd-1', false],
  [
    'docker compose -t',
    wrapEachLine((line, name) => `\x1b[36mapp_${name}_1  |\x1b[0m ${lineTimeIso} ${line}`),
    'app_etcd_1',
    true,
  ],
  ['goreman', wrapEachLine((line, name) => `07:19:19 ${name}1 | ${line}`), 'etcd1', false],
  [
    'grep -Hn in a system log',
    wrapEachLine((line, name) => `/var/log/syslog:12:Dec 22 07:19:19 cp-1 ${name}[8]: ${line}`),
    'cp-1',
    true,
  ],
  [
    'grep -r in the logs of pods',
    wrapEachLine(
      (line, name) => `/var/log/pods/kube-system_${name}-cp-1_0a/${name}/0.log:${lineTimeIso} stderr F ${line}`,
    ),
    'etcd-cp-1',
    true,
  ],
  [
    'k0s in the journal',
    wrapEachLine(
      (line, name) =>
        `Dec 22 07:19:19 cp-1 k0s[8]: time="2026-12-22 07:19:19" level=info msg=${toJson(line)} component=${name} stream=stderr`,
    ),
    'cp-1',
    true,
  ],
  [
    'Fluent Bit',
    wrapEachLine((log, name) => ({ date: lineTimeMs / 1000, log, kubernetes: makePodMetadata(name) })),
    'etcd-cp-1',
    true,
  ],
  [
    'Fluent Bit to a file',
    wrapEachLine(
      (log, name) => `kube.var.log: [${lineTimeMs / 1000}, ${toJson({ log, kubernetes: makePodMetadata(name) })}]`,
    ),
    'etcd-cp-1',
    true,
  ],
  [
    'Fluent Bit to its output',
    wrapEachLine(
      (log, name) =>
        `[0] kube.var: [[${lineTimeMs / 1000}, {}], {"stream"=>"stderr", "log"=>"${log}", "kubernetes"=>{"pod_name"=>"${name}-cp-1", "container_name"=>"${name}"}}]`,
    ),
    'etcd-cp-1',
    true,
  ],
  [
    'Fluentd',
    wrapEachLine((log, name) => `${lineTimeIso}\tkube.var\t${toJson({ log, kubernetes: makePodMetadata(name) })}`),
    'etcd-cp-1',
    true,
  ],
  [
    'logcli',
    wrapEachLine((line, name) => `${lineTimeIso} {container="${name}", pod="${name}-cp-1"}    ${line}`),
    'etcd-cp-1',
    true,
  ],
  [
    'logcli -o jsonl',
    wrapEachLine((line, name) => ({ labels: { pod: `${name}-cp-1` }, line, timestamp: lineTimeIso })),
    'etcd-cp-1',
    true,
  ],
  ["Grafana's JSON", (...args) => toJson(makeGrafanaRows(...args)), 'etcd-cp-1', true],
  ["Grafana's JSON for people", (...args) => toJson(makeGrafanaRows(...args), null, 2), 'etcd-cp-1', true],
  ["Loki's answer", (...args) => toJson(makeLokiResponse(...args)), 'etcd-cp-1', true],
  ["Loki's answer for people", (...args) => toJson(makeLokiResponse(...args), null, 2), 'etcd-cp-1', true],
  ["Elasticsearch's answer", (...args) => toJson(makeElasticResponse(...args)), 'etcd-cp-1', true],
  [
    "Elasticsearch's answer for people",
    (...args) => toJson(makeElasticResponse(...args), null, 2).replaceAll('": ', '" : '),
    'etcd-cp-1',
    true,
  ],
  [
    "Elasticsearch's hits, one a line",
    (...args) =>
      makeElasticResponse(...args)
        .hits.hits.map((hit) => toJson(hit))
        .join('\n'),
    'etcd-cp-1',
    true,
  ],
  [
    "Grafana's CSV",
    wrapEachLine(
      (line, name) =>
        `${quoteCsvCell(toJson({ pod: `${name}-cp-1` }))},2026-12-22 08:19:19,${quoteCsvCell(line)},${timestampNs}`,
      'sep=,\n"labels","Time","Line","tsNs"\n',
    ),
    'etcd-cp-1',
    true,
  ],
  [
    "Kibana's CSV with semicolons",
    wrapEachLine(
      (line, name) => `"Dec 22, 2026 @ 07:19:19.631";${quoteCsvCell(line)};${name}-cp-1`,
      '"@timestamp";message;"kubernetes.pod.name"\n',
    ),
    'etcd-cp-1',
    true,
  ],
  [
    'a cell with all lines',
    (lines, name) => `time,container,log\n${lineTimeIso},${name},${quoteCsvCell(lines.join('\n'))}`,
    'etcd',
    true,
  ],
];

/** Envelopes that do not name the program. */
export const unnamedEnvelopes: typeof namedEnvelopes = [
  ['nothing', wrapEachLine((line) => line), undefined, false],
  ['kubectl --timestamps', wrapEachLine((line) => `2026-12-22T07:19:19.631000000Z ${line}`), undefined, true],
  ['grep -n', wrapEachLine((line) => `12:${line}`), undefined, false],
  ['grep -H -A', wrapEachLine((line) => `etcd.log-12-${line}`), undefined, false],
  ['talosctl', wrapEachLine((line) => `10.0.0.1: ${line}`), '10.0.0.1', false],
  ['containerd', wrapEachLine((line) => `${lineTimeIso} stderr F ${line}`), undefined, true],
  [
    'containerd in parts',
    wrapEachLine((line) =>
      splitInHalf(line)
        .map((part, last) => `${lineTimeIso} stderr ${last ? 'F' : 'P'} ${part}`)
        .join(`\n${lineTimeIso} stdout F x\n`),
    ),
    undefined,
    true,
  ],
  ['Docker', wrapEachLine((line) => ({ log: `${line}\n`, stream: 'stderr', time: lineTimeIso })), undefined, true],
  [
    'Docker in parts',
    wrapEachLine((line) =>
      splitInHalf(`${line}\n`)
        .map((log) => toJson({ log, stream: 'stderr', time: lineTimeIso }))
        .join('\n'),
    ),
    undefined,
    true,
  ],
  [
    'containerd in Fluent Bit, with spaces',
    wrapEachLine((line) => `{"@timestamp": 1.5, "log": ${toJson(`${lineTimeIso} stderr F ${line}`)}}`),
    undefined,
    true,
  ],
  [
    "Grafana's text",
    wrapEachLine((line) => `${lineTimeMs}\t${lineTimeIso}\t${line}`, 'Common labels: {"a":"b"}\nLine limit: 1000\n\n'),
    undefined,
    true,
  ],
  ['TSV', wrapEachLine((line) => `${lineTimeIso}\t${line}`, 'timestamp\tmessage\n'), undefined, true],
  ['a list of strings', (lines) => toJson(lines, null, 1), undefined, false],
  ['Markdown', (lines) => `Look:\n\`\`\`json\n${lines.join('\n')}\n\`\`\``, undefined, false],
  ['a quote', wrapEachLine((line) => `> > ${line}`), undefined, false],
  ['indentation', wrapEachLine((line) => `    ${line}`), undefined, false],
  ['spaces that do not break', wrapEachLine((line) => line.replaceAll(' ', '\u00a0')), undefined, false],
];
