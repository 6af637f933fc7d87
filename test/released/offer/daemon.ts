import { runProgram } from '../../cli/program.ts';
import { type Line, type RunningDaemon, startDaemon } from '../../daemon/start-daemon.ts';
import { kill9, restart } from '../../lab/faults.ts';
import type { LabCluster } from '../../lab/lab-cluster.ts';
import { startLoad } from '../../lab/load.ts';
import { eventually } from '../../lab/wait.ts';
import { fieldNamesOf } from './json-fields.ts';
import { metricsOn } from './metrics-page.ts';
import { asSet, type Offered } from './offered.ts';

const pages = ['/', '/health', '/livez', '/readyz', '/metrics', '/member', '/no-such-page'];
const methods = ['GET', 'HEAD', 'POST'];
/** What is on the page only when etcd has written and was read from. */
const measuredLast = [
  'etcdoc_wal_fsync_p99_seconds',
  'etcdoc_backend_commit_p99_seconds',
  'etcdoc_linearizable_read_seconds',
  // etcd records the first RTT 30 seconds after its start.
  'etcdoc_peer_rtt_p99_seconds',
];

/** The pages of the daemon and its lines, on a cluster that loses its quorum and gets it back. */
export async function daemon(cluster: LabCluster): Promise<Offered> {
  const args = ['--scope', 'cluster', '--interval', '0.5', '--endpoints', cluster.endpoints.join(',')];
  const logfmt = collectLines(args, 'logfmt');
  const text = collectLines(args, 'text');
  const load = startLoad(cluster, { putsPerSecond: 20, seconds: 600 });
  const running = await startDaemon(args);
  const untilSaid = (state: Line['state']) =>
    running.until(`quorum-lost: ${state}`, (line) => line.check === 'quorum-lost' && line.state === state);
  try {
    const measured = (page: string) => measuredLast.every((name) => page.includes(`\n${name}{`));
    const metrics = await pageWith(running, '/metrics', measured);
    const openMetrics = await pageWith(running, '/metrics', measured, asOpenMetrics);
    const healthy = await answers(running);
    await load.stop();
    const lost = cluster.members.slice(1);
    await Promise.all(lost.map(kill9));
    await untilSaid('firing');
    await Promise.all([logfmt.waitFor(/ check=member-down .*memberId=/), text.waitFor(/ critical /)]);
    const alerting = (page: string) =>
      ['cause', 'alert', 'finding'].every((name) => page.includes(`\netcdoc_${name}_active{`));
    const withCauses = await pageWith(running, '/metrics', alerting);
    const openMetricsWithCauses = await pageWith(running, '/metrics', alerting, asOpenMetrics);
    const offered = {
      'pages, healthy': healthy,
      'pages, quorum lost': await answers(running),
      '/health': fieldNamesOf([JSON.parse(await pageWith(running, '/health'))]),
      '/member': Object.keys(JSON.parse(await pageWith(running, '/member'))),
      '/metrics': metricsOn(`${metrics}${withCauses}`),
      '/metrics as OpenMetrics': metricsOn(`${openMetrics}${openMetricsWithCauses}`),
    };
    await Promise.all(lost.map((member) => restart(cluster, member)));
    await untilSaid('resolved');
    await Promise.all([logfmt.waitFor(/ state=resolved .*memberId=/), text.waitFor(/ resolved critical /)]);
    const others = { logfmt: await logfmt.stop(), text: await text.stop() };
    await running.stop();
    const kinds = asSet(running.lines.map(({ msg }) => msg));
    return {
      ...offered,
      'lines as json': Object.fromEntries(
        kinds.map((kind) => [kind, fieldNamesOf(running.lines.filter(({ msg }) => msg === kind))]),
      ),
      'lines as logfmt': asSet(others.logfmt.flatMap(keysOfLogfmt)),
      'lines as text': asSet(others.text.map((line) => line.split(/ +/).slice(1, 3).join(' '))),
    };
  } finally {
    await load.stop();
    await Promise.all([running.stop('SIGKILL'), logfmt.stop(), text.stop()]);
  }
}

const asOpenMetrics = { accept: 'application/openmetrics-text; version=1.0.0' };

/** How each page answers to each method. */
async function answers({ url }: RunningDaemon): Promise<Offered> {
  const asked = pages.flatMap((page) => methods.map((method) => ({ page, method })));
  return Promise.all(
    asked.map(async ({ page, method }) => {
      const response = await fetch(`${url}${page}`, { method });
      await response.arrayBuffer();
      return `${method} ${page}: ${response.status} ${response.headers.get('content-type')}`;
    }),
  );
}

/** The text of a page, as soon as it is as wanted. */
function pageWith(
  { url }: RunningDaemon,
  page: string,
  wanted: (text: string, status: number) => boolean = () => true,
  headers: Readonly<Record<string, string>> = {},
): Promise<string> {
  return eventually(
    async () => {
      const response = await fetch(`${url}${page}`, { headers });
      const text = await response.text();
      return wanted(text, response.status) && text;
    },
    { label: page },
  );
}

/** Runs another daemon and collects what it prints in this format. */
function collectLines(args: readonly string[], format: string) {
  const ended = new AbortController();
  let printed = '';
  const running = runProgram(['serve', '--listen', '127.0.0.1:0', '--log-format', format, ...args], {
    signal: ended.signal,
    onStdout: (text) => {
      printed = text;
    },
  });
  return {
    waitFor: (line: RegExp) => eventually(() => line.test(printed), { label: `${line} in the ${format} lines` }),
    stop: async (): Promise<readonly string[]> => {
      ended.abort();
      return (await running).stdout.trimEnd().split('\n');
    },
  };
}

/** The keys of a line, each behind the kind of line. */
function keysOfLogfmt(line: string): readonly string[] {
  const keys = line.replaceAll(/"(?:[^"\\]|\\.)*"/g, '').matchAll(/(?:^| )(\w+)=/g);
  const [, kind = ''] = / msg=(\w+)/.exec(line) ?? [];
  return [...keys].map(([, key = '']) => `${kind} ${key}`);
}
