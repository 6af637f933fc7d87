import { hostname, uptime } from 'node:os';
import { openMemberPage } from '../collector/peer-daemons/member-page.ts';
import { errorMessage } from '../text/errors.ts';
import { type Configuration, daemonSettings } from './configuration.ts';
import { createDaemon } from './daemon.ts';
import { createDaemonLog } from './log/daemon-log.ts';
import type { LineSink } from './log/line-queue.ts';
import { createOutputs } from './outputs/running-outputs.ts';
import { hostNames, localMemberId } from './peers/local-member.ts';
import { watchPeerLiveness } from './peers/peer-liveness.ts';
import { createPeriodicReport } from './periodic-report.ts';
import { createSessions } from './sessions.ts';

/** The parts of the daemon. */
export type Assembly = ReturnType<typeof assemble>;

/** Creates the parts and connects them, so that each sample goes through all of them. Opens no connection yet. */
export function assemble(
  configuration: Configuration,
  { sink, version }: { readonly sink: LineSink; readonly version: string },
) {
  /** A reload replaces it. */
  const inForce = { configuration };
  const { listen, tlsCertFile } = configuration.settings;
  const node = process.env.NODE_NAME || hostname();
  const log = createDaemonLog(sink, node, () => inForce.configuration.settings);
  // When nobody reads stdout any more, /metrics and the outputs are still used.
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
    report: (notices) => {
      log.notices(notices);
      outputs.take(notices.filter((notice) => notice.kind === 'alert'));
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
    failed: (what, error) => {
      daemon.counters.loopError();
      log.message('error', 'ETCD_LOOP', `${what} failed: ${errorMessage(error)}`);
    },
  });
  return { inForce, daemon, sessions, outputs, memberPage, log, peers };
}
