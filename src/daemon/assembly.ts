import { uptime } from 'node:os';
import { openMemberPage } from '../collector/peer-daemons/member-page.ts';
import type { OpenFeed } from '../loop/feed.ts';
import { createSession, type Session, type SessionOptions } from '../loop/session.ts';
import { listDisabledChecks } from '../model/rules/rule-sets.ts';
import type { ClusterSample } from '../model/sample/sample.ts';
import { assessCluster } from '../model/summary/verdict.ts';
import type { ClusterView } from '../model/view/view.ts';
import { formatCheckReport } from '../report/check-text.ts';
import { errorMessage } from '../text/errors.ts';
import { isDue } from '../util/time.ts';
import { type DaemonConfig, getDaemonNodeName, toDaemonSettings } from './configuration.ts';
import { createDaemon, type Daemon } from './daemon.ts';
import { createDaemonLog, type DaemonLog, type DaemonLogEntry } from './log/daemon-log.ts';
import type { LineSink } from './log/line-queue.ts';
import { type ActiveOutputs, createOutputs } from './outputs/outputs.ts';
import { findLocalMemberId, listLocalNames } from './peers/local-member.ts';
import { type MemberHosts, watchMemberHosts } from './peers/member-hosts.ts';
import { createIntervalPicker } from './poll-interval.ts';

/** The parts of a running daemon. */
export type DaemonComponents = {
  /** A reload replaces the configuration. */
  readonly active: { configuration: DaemonConfig };
  readonly daemon: Daemon;
  readonly sessions: DaemonSessions;
  readonly outputs: ActiveOutputs;
  readonly memberPage: { readonly text: () => string | undefined };
  readonly log: DaemonLog;
  readonly memberHosts: MemberHosts;
};

/** Creates the daemon's components and wires them together. Opens no connection yet. */
export function assembleDaemon(
  configuration: DaemonConfig,
  { sink, version }: { readonly sink: LineSink; readonly version: string },
): DaemonComponents {
  const active = { configuration };
  const node = getDaemonNodeName();
  const log = createDaemonLog(sink, node, () => active.configuration.settings);
  // Keep running if stdout closes, because /metrics and the outputs still work.
  process.stdout.on('error', log.end);
  const memberPage = openMemberPage();
  const outputs = createOutputs(version);
  const localNames = listLocalNames();
  const memberHosts = watchMemberHosts();
  const daemon = createDaemon({
    settings: toDaemonSettings(configuration),
    node,
    findLocalId: (sample) => {
      const { endpoints, metricsUrls } = active.configuration.plan;
      return findLocalMemberId(sample, [...endpoints, ...metricsUrls], localNames);
    },
    report: (notifications) => {
      log.writeNotifications(notifications);
      outputs.enqueue(notifications.filter((notification) => notification.kind === 'alert'));
    },
    clock: () => ({ at: Date.now(), mono: performance.now() }),
    hostUptimeSeconds: uptime,
    lines: log,
    getOutputCounts: outputs.getCounts,
  });
  const periodicReport = createPeriodicReport();
  const pickInterval = createIntervalPicker();
  const logBackupGap = createBackupGapLog((text) => log.message('warn', 'ETCD_BACKUP', text));
  let walProblem: string | undefined;
  /** No alert reports this, because the cluster is not at fault. */
  const logWalProblem = ({ writes }: ClusterSample) => {
    if (writes === undefined || writes.problem === walProblem) return;
    walProblem = writes.problem;
    if (walProblem !== undefined) log.message('warn', 'ETCD_CONFIG', `writers are not tracked: ${walProblem}`);
  };
  const sessions = createSessions({
    monitor: {
      push: (sample) => {
        const view = daemon.addSample(sample);
        sessions.setInterval(pickInterval(view, sample.mono, active.configuration.settings.intervalSeconds));
        memberPage.update(sample, daemon.state.localId);
        void memberHosts.update(sample, active.configuration.settings.peers);
        logBackupGap(view);
        logWalProblem(sample);
        const entry = periodicReport.takeDue(view, sample.mono, active.configuration);
        if (entry) log.writeEntry(entry);
        return view;
      },
    },
    onError: (step, error) => {
      daemon.counters.countLoopError();
      log.message('error', 'ETCD_LOOP', `${step} failed: ${errorMessage(error)}`);
    },
  });
  return { active, daemon, sessions, outputs, memberPage, log, memberHosts };
}

/** Logs each new reason why backups in a known directory are not checked, because no alert reports that. */
function createBackupGapLog(write: (text: string) => void) {
  let logged: string | undefined;
  return ({ backups, unmeasured }: ClusterView): void => {
    if (backups?.scannedAt === undefined) return;
    const reason = unmeasured?.find(({ check }) => check === 'backup-age')?.text;
    if (reason !== undefined && reason !== logged) write(`the backup age is unknown: ${reason}`);
    logged = reason;
  };
}

/** How long to wait for the in-flight calls of a stopped session. */
const graceMs = 1000;

/** Runs consecutive sessions on one monitor, so that a reload can replace the connection between samples. */
type DaemonSessions = {
  /** Takes samples until `stop`. Rejects with a UsageError when the first feed cannot be opened. */
  readonly run: (open: OpenFeed) => Promise<void>;
  readonly replaceWith: (open: OpenFeed) => void;
  readonly setInterval: (seconds: number) => void;
  readonly stop: () => void;
};

function createSessions(options: Pick<SessionOptions, 'monitor' | 'onError'>): DaemonSessions {
  let session: Session | undefined;
  let next: OpenFeed | undefined;
  let stopping = false;
  let startGracePeriod = () => {};
  const stopSession = () => {
    session?.stop();
    startGracePeriod();
  };

  return {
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
      stopSession();
    },
    setInterval: (seconds: number) => session?.control((feed) => feed.setInterval(seconds)),
    stop: () => {
      stopping = true;
      stopSession();
    },
  };
}

/** Logs the `check` report at the second sample, when rates are available, and then every `reportEverySeconds`. */
export function createPeriodicReport() {
  let samples = 0;
  let lastMono: number | undefined;
  return {
    takeDue(view: ClusterView, mono: number, { settings, thresholds, plan }: DaemonConfig): DaemonLogEntry | undefined {
      samples += 1;
      const seconds = settings.reportEverySeconds;
      if (seconds === undefined || samples < 2) return undefined;
      if (!isDue(mono, lastMono, seconds, settings.intervalSeconds)) return undefined;
      lastMono = mono;
      const disabled = listDisabledChecks(thresholds, settings.rules);
      const { distribution, connection } = plan;
      const report = formatCheckReport(view, { failOn: 'critical', distribution, connection, disabled });
      const { verdict } = assessCluster(view);
      const fields = { verdict, message: `report: ${verdict}` };
      const lines = report.trimEnd().split('\n');
      return { at: view.at, level: 'info', msg: 'ETCD_REPORT', fields, text: `report: ${verdict}`, lines };
    },
  };
}
