import { runDeferredReads } from '../system/guarded-fs/deferred-fs.ts';
import { repeatEvery } from '../system/repeat.ts';
import { joinHostPort } from '../util/address.ts';
import { assembleDaemon, type DaemonComponents } from './assembly.ts';
import type { DaemonConfig } from './configuration.ts';
import { type HttpListener, type ListenerOptions, openListener } from './http/listener.ts';
import type { LineSink } from './log/line-queue.ts';
import { createReloader, watchConfig } from './reload.ts';
import { buildOwnRunbookUrl } from './state/runbook-url.ts';
import type { ServeSettings } from './state/settings.ts';

type DaemonProgram = {
  readonly version: string;
  /** Rejects with a UsageError if the configuration is invalid. */
  readonly readConfig: () => Promise<DaemonConfig>;
  /** Watched for changes. */
  readonly configFiles: readonly string[];
  readonly sink: LineSink;
};

/** Shutdown deadlines for in-flight responses, queued notifications and log lines. */
const deadlines = { listenerMs: 1000, outputsMs: 3000, linesMs: 2000 };

/** Runs until a signal stops the daemon, regardless of etcd's state. */
export async function runDaemon(program: DaemonProgram): Promise<void> {
  const onStarted = installSignalHandlers();
  // This comes before the first read, so that an edit during start-up counts as a change.
  const configWatch = await runDeferredReads(() => watchConfig(program.configFiles));
  const configuration = await program.readConfig();
  const components = assembleDaemon(configuration, program);
  const { daemon, sessions, outputs, memberPage, memberHosts, log } = components;
  const feed = await configuration.openFeed();
  outputs.open(configuration.outputs, daemon.state);
  const options = toListenerOptions(program.version, configuration.settings);
  const listener = await openListener(options, daemon.state, {
    memberPage: memberPage.text,
    isMemberHost: memberHosts.has,
  });
  daemon.setOwnRunbookUrl(buildOwnRunbookUrl(listener.address, options.tls !== undefined));
  logStart(program.version, components, listener);

  // At a long poll interval, waking every second would be a large part of the daemon's CPU time.
  const checkEveryMs = configuration.settings.intervalSeconds < 5 ? 1000 : 5000;
  const stopChecks = startPeriodicChecks(components, listener, checkEveryMs);
  const reload = createReloader(components);
  const unwatchConfig = configWatch.start(checkEveryMs, () => reload('the file changed'));
  onStarted({ reload: () => reload('SIGHUP'), stop: sessions.stop });
  try {
    await sessions.run(async () => feed);
  } finally {
    stopChecks();
    unwatchConfig();
    await Promise.all([listener.close(deadlines.listenerMs), outputs.close(deadlines.outputsMs)]);
    log.message('info', 'ETCD_STOP', 'ended');
    await log.flush(deadlines.linesMs);
  }
}

function toListenerOptions(version: string, settings: ServeSettings): ListenerOptions {
  const { listen, tlsCertFile: cert, tlsKeyFile: key, tokenFile, metrics, sources } = settings;
  const { tlsCertFile: certFrom, tlsKeyFile: keyFrom, tokenFile: tokenFrom } = sources;
  const tls = cert !== undefined && key !== undefined ? { cert, key, certFrom, keyFrom } : undefined;
  return { listen, version, tls, tokenFile, tokenFrom, metrics };
}

function logStart(version: string, { active, log }: DaemonComponents, { address }: HttpListener): void {
  const { settings, plan } = active.configuration;
  const listen = joinHostPort(address.host, address.port);
  const endpoints = (plan.endpoints.length > 0 ? plan.endpoints : plan.metricsUrls).join(',');
  const start = { version, listen, scope: settings.scope, interval: settings.intervalSeconds, endpoints };
  const target = endpoints || 'the cluster of its kubeconfig';
  log.message('info', 'ETCD_START', `etcdoc ${version} is listening on ${listen} and monitoring ${target}`, start);
}

/** Checks for a stalled loop and logs new problems. Returns a function that stops the checks. */
export function startPeriodicChecks(components: DaemonComponents, listener: HttpListener, everyMs = 1000): () => void {
  const { daemon, outputs, log, memberHosts } = components;
  let logged: readonly string[] = [];
  let lastDnsProblem: string | undefined;
  return repeatEvery(everyMs, (delayMs) => {
    daemon.checkStalled(delayMs);
    for (const problem of outputs.takeNewProblems()) log.message('warn', 'ETCD_OUTPUT', problem);
    const problems = [...listener.problems(), ...(daemon.state.sample?.notices ?? [])];
    for (const problem of problems) if (!logged.includes(problem)) log.message('error', 'ETCD_CONFIG', problem);
    logged = problems;
    // A pod often starts before cluster DNS, so this is only a warning.
    const dnsProblem = memberHosts.problem();
    if (dnsProblem !== undefined && dnsProblem !== lastDnsProblem) log.message('warn', 'ETCD_CONFIG', dnsProblem);
    lastDnsProblem = dnsProblem;
  });
}

type SignalHandlers = { readonly reload: () => void; readonly stop: () => void };

/**
 * Installs the handlers early, because an unhandled SIGHUP kills the process and PID 1 ignores an unhandled SIGTERM.
 * Call the returned function once the daemon has started. It applies any earlier SIGHUP.
 */
export function installSignalHandlers(): (handlers: SignalHandlers) => void {
  let handlers: SignalHandlers | undefined;
  let reloadRequested = false;
  let stopping = false;
  process.on('SIGHUP', () => {
    reloadRequested = true;
    handlers?.reload();
  });
  // The first signal shuts down gracefully. A second one, or one during startup, exits immediately.
  for (const signal of ['SIGTERM', 'SIGINT'] as const)
    process.on(signal, () => {
      if (stopping || !handlers) process.exit(0);
      stopping = true;
      handlers.stop();
    });
  return (started) => {
    handlers = started;
    if (reloadRequested) started.reload();
  };
}
