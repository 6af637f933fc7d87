import { startLoad } from '../clients/load.ts';
import type { LabCluster } from '../cluster/lab-cluster.ts';
import { kill9, restart } from '../inject/signals.ts';
import { runProgram } from '../program/program.ts';
import { type DaemonLogLine, type RunningDaemon, startDaemon } from '../program/start-daemon.ts';
import { eventually } from '../wait.ts';
import { type Contract, sortUnique } from './contract.ts';
import { listFieldNames } from './json-fields.ts';
import { listMetrics } from './metrics-page.ts';

const pages = ['/', '/health', '/livez', '/readyz', '/metrics', '/member', '/no-such-page'];
const methods = ['GET', 'HEAD', 'POST'];
/** Metrics that appear only after etcd has served writes and reads. */
const lateMetrics = [
  'etcdoc_wal_fsync_p99_seconds',
  'etcdoc_backend_commit_p99_seconds',
  'etcdoc_linearizable_read_seconds',
  // etcd records the first RTT 30 seconds after its start.
  'etcdoc_peer_rtt_p99_seconds',
];

/** Lists the daemon's routes, metrics and log fields while a cluster loses quorum and regains it. */
export async function probeDaemon(cluster: LabCluster): Promise<Contract> {
  const args = ['--scope', 'cluster', '--interval', '0.5', '--endpoints', cluster.endpoints.join(',')];
  const logfmt = collectLines(args, 'logfmt');
  const text = collectLines(args, 'text');
  const load = startLoad(cluster, { putsPerSecond: 20, seconds: 600 });
  const running = await startDaemon(args);
  const waitForAlert = (state: DaemonLogLine['state']) =>
    running.until(`quorum-lost: ${state}`, (line) => line.check === 'quorum-lost' && line.state === state);
  try {
    const measured = (page: string) => lateMetrics.every((name) => page.includes(`\n${name}{`));
    const metrics = await waitForPage(running, '/metrics', measured);
    const openMetrics = await waitForPage(running, '/metrics', measured, openMetricsHeaders);
    const healthy = await probeRoutes(running);
    await load.stop();
    const lost = cluster.members.slice(1);
    await Promise.all(lost.map(kill9));
    await waitForAlert('firing');
    await Promise.all([logfmt.waitFor(/ check=member-down .*memberId=/), text.waitFor(/ critical /)]);
    const alerting = (page: string) =>
      ['cause', 'alert', 'finding'].every((name) => page.includes(`\netcdoc_${name}_active{`));
    const withCauses = await waitForPage(running, '/metrics', alerting);
    const openMetricsWithCauses = await waitForPage(running, '/metrics', alerting, openMetricsHeaders);
    const contract = {
      'pages, healthy': healthy,
      'pages, quorum lost': await probeRoutes(running),
      '/health': listFieldNames([JSON.parse(await waitForPage(running, '/health'))]),
      '/member': Object.keys(JSON.parse(await waitForPage(running, '/member'))),
      '/metrics': listMetrics(`${metrics}${withCauses}`),
      '/metrics as OpenMetrics': listMetrics(`${openMetrics}${openMetricsWithCauses}`),
    };
    await Promise.all(lost.map((member) => restart(cluster, member)));
    await waitForAlert('resolved');
    await Promise.all([logfmt.waitFor(/ state=resolved .*memberId=/), text.waitFor(/ resolved critical /)]);
    const others = { logfmt: await logfmt.stop(), text: await text.stop() };
    await running.stop();
    const kinds = sortUnique(running.lines.map(({ msg }) => msg));
    return {
      ...contract,
      'lines as json': Object.fromEntries(
        kinds.map((kind) => [kind, listFieldNames(running.lines.filter(({ msg }) => msg === kind))]),
      ),
      'lines as logfmt': sortUnique(others.logfmt.flatMap(listLogfmtKeys)),
      'lines as text': sortUnique(others.text.map((line) => line.split(/ +/).slice(1, 3).join(' '))),
    };
  } finally {
    await load.stop();
    await Promise.all([running.stop('SIGKILL'), logfmt.stop(), text.stop()]);
  }
}

const openMetricsHeaders = { accept: 'application/openmetrics-text; version=1.0.0' };

/** Lists the status and content type of each route for each method. */
async function probeRoutes({ url }: RunningDaemon): Promise<Contract> {
  const requests = pages.flatMap((page) => methods.map((method) => ({ page, method })));
  return Promise.all(
    requests.map(async ({ page, method }) => {
      const response = await fetch(`${url}${page}`, { method });
      await response.arrayBuffer();
      return `${method} ${page}: ${response.status} ${response.headers.get('content-type')}`;
    }),
  );
}

/** Polls a page until `wanted` accepts it, and returns its text. */
function waitForPage(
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

/** Lists the keys of a logfmt line, each prefixed with the line's `msg`. */
function listLogfmtKeys(line: string): readonly string[] {
  const keys = line.replaceAll(/"(?:[^"\\]|\\.)*"/g, '').matchAll(/(?:^| )(\w+)=/g);
  const [, kind = ''] = / msg=(\w+)/.exec(line) ?? [];
  return [...keys].map(([, key = '']) => `${kind} ${key}`);
}
