import { hostname, uptime } from 'node:os';
import { openMemberPage } from '../collector/peer-daemons/member-page.ts';
import type { OpenFeed } from '../loop/feed.ts';
import { createSession, type Session, type SessionOptions } from '../loop/session.ts';
import { isDue } from '../model/basics/clock.ts';
import { checksOff } from '../model/rules/rule-sets.ts';
import { judge } from '../model/summary/verdict.ts';
import type { ClusterView } from '../model/view/view.ts';
import { checkText } from '../report/check-text.ts';
import { errorMessage } from '../text/errors.ts';
import { type Configuration, daemonSettings } from './configuration.ts';
import { createDaemon } from './daemon.ts';
import { createDaemonLog } from './log/daemon-log.ts';
import type { LineSink } from './log/line-queue.ts';
import type { LogEntry } from './log/log-line.ts';
import { createOutputs } from './outputs/running-outputs.ts';
import { hostNames, localMemberId } from './peers/local-member.ts';
import { watchPeerLiveness } from './peers/peer-liveness.ts';

export type Assembly = ReturnType<typeof assemble>;

/** Creates the daemon's components and wires them together. Opens no connection yet. */
export function assemble(
  configuration: Configuration,
  { sink, version }: { readonly sink: LineSink; readonly version: string },
) {
  const inForce = { configuration };
  const { listen, tlsCertFile } = configuration.settings;
  const node = process.env.NODE_NAME || hostname();
  const log = createDaemonLog(sink, node, () => inForce.configuration.settings);
  // Keep running if stdout closes, because /metrics and the outputs still work.
  process.stdout.on('error', log.end);
  const memberPage = openMemberPage();
  const outputs = createOutputs(version);
  const here = hostNames();
  const peers = watchPeerLiveness({
    listen,
    secure: tlsCertFile !== undefined,
    here,
    name: () => inForce.configuration.settings.peers,
  });
  const daemon = createDaemon({
    settings: daemonSettings(configuration),
    node,
    localIdOf: (sample) => {
      const { endpoints, metricsUrls } = inForce.configuration.plan;
      return localMemberId(sample, [...endpoints, ...metricsUrls], here);
    },
    peers,
    report: (notifications) => {
      log.notices(notifications);
      outputs.take(notifications.filter((notification) => notification.kind === 'alert'));
    },
    clock: () => ({ at: Date.now(), mono: performance.now() }),
    hostUptimeSeconds: uptime,
    lines: log,
    outputs: outputs.delivered,
  });
  const periodicReport = createPeriodicReport();
  const sessions = createSessions({
    monitor: {
      push: (sample) => {
        const view = daemon.take(sample);
        memberPage.take(sample, daemon.state.localId);
        const entry = periodicReport.due(view, sample.mono, inForce.configuration);
        if (entry) log.entry(entry);
        return view;
      },
    },
    failed: (step, error) => {
      daemon.counters.loopError();
      log.message('error', 'ETCD_LOOP', `${step} failed: ${errorMessage(error)}`);
    },
  });
  return { inForce, daemon, sessions, outputs, memberPage, log, peers };
}

/** How long to wait for the in-flight calls of a stopped session. */
const graceMs = 1000;

/** Runs consecutive sessions on one monitor, so that a reload can replace the connection between samples. */
export function createSessions(options: Pick<SessionOptions, 'monitor' | 'failed'>) {
  let session: Session | undefined;
  let next: OpenFeed | undefined;
  let stopping = false;
  let startGracePeriod = () => {};

  return {
    /** Takes samples until `stop`. Rejects with a UsageError when the first feed cannot be opened. */
    run: async (open: OpenFeed) => {
      next = open;
      while (next !== undefined && !stopping) {
        session = createSession({ ...options, open: next });
        next = undefined;
        const graceExpired = new Promise<void>((resolve) => {
          startGracePeriod = () => setTimeout(resolve, graceMs);
        });
        await Promise.race([session.run(), graceExpired]);
      }
    },
    replaceWith: (open: OpenFeed) => {
      next = open;
      session?.stop();
      startGracePeriod();
    },
    setInterval: (seconds: number) => session?.control((feed) => feed.setInterval(seconds)),
    stop: () => {
      stopping = true;
      session?.stop();
      startGracePeriod();
    },
  };
}

/** Logs the `check` report at the second sample, when rates are available, and then every `reportSeconds`. */
export function createPeriodicReport() {
  let samples = 0;
  let lastMono: number | undefined;
  return {
    due(view: ClusterView, mono: number, { settings, thresholds, plan }: Configuration): LogEntry | undefined {
      samples += 1;
      const seconds = settings.reportSeconds;
      if (seconds === undefined || samples < 2) return undefined;
      if (!isDue(mono, lastMono, seconds, settings.intervalSeconds)) return undefined;
      lastMono = mono;
      const off = checksOff(thresholds, settings.rules);
      const { distribution, reach } = plan;
      const report = checkText(view, { failOn: 'critical', distribution, reach, off });
      const { verdict } = judge(view);
      const fields = { verdict, message: `report: ${verdict}` };
      const lines = report.trimEnd().split('\n');
      return { at: view.at, level: 'info', msg: 'ETCD_REPORT', fields, text: `report: ${verdict}`, lines };
    },
  };
}
