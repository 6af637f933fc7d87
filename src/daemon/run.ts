import { describeFileError } from '../system/input/input-error.ts';
import { readSmallText } from '../system/input/text.ts';
import { repeatEvery } from '../system/repeat.ts';
import { fingerprintFiles } from '../system/watched-files.ts';
import { errorMessage } from '../text/errors.ts';
import { joinHostPort } from '../util/address.ts';
import { assembleDaemon, type DaemonComponents } from './assembly.ts';
import {
  type ConfigChanges,
  type DaemonConfig,
  diffConfigs,
  mergeReloadable,
  toDaemonSettings,
} from './configuration.ts';
import { type HttpListener, type ListenerOptions, openListener } from './http/listener.ts';
import type { LineSink } from './log/line-queue.ts';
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
  const configuration = await program.readConfig();
  const components = assembleDaemon(configuration, program);
  const { daemon, sessions, outputs, memberPage, log } = components;
  const feed = await configuration.openFeed();
  outputs.open(configuration.outputs, daemon.state);
  const options = toListenerOptions(program.version, configuration.settings);
  const listener = await openListener(options, daemon.state, { memberPage: memberPage.text });
  daemon.setOwnRunbookUrl(buildOwnRunbookUrl(listener.address, options.tls !== undefined));
  logStart(program.version, components, listener);

  const stopChecks = startPeriodicChecks(components, listener);
  const reload = createReloader(program.readConfig, components);
  const unwatchConfig = watchConfig(program.configFiles, () => reload('the file changed'));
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

/** Checks for a stalled loop and logs new problems every second. Returns a function that stops the checks. */
export function startPeriodicChecks(components: DaemonComponents, listener: HttpListener): () => void {
  const { daemon, outputs, log, peers } = components;
  let logged: readonly string[] = [];
  let lastDnsProblem: string | undefined;
  return repeatEvery(1000, () => {
    daemon.checkStalled();
    for (const problem of outputs.takeNewProblems()) log.message('warn', 'ETCD_OUTPUT', problem);
    const problems = [...listener.problems(), ...(daemon.state.sample?.notices ?? [])];
    for (const problem of problems) if (!logged.includes(problem)) log.message('error', 'ETCD_CONFIG', problem);
    logged = problems;
    // A pod often starts before cluster DNS, so this is only a warning.
    const dnsProblem = peers.problem();
    if (dnsProblem === lastDnsProblem) return;
    lastDnsProblem = dnsProblem;
    if (dnsProblem !== undefined) log.message('warn', 'ETCD_CONFIG', dnsProblem);
    else if (peers.hasResolved()) log.message('info', 'ETCD_CONFIG', 'serve.peers: the name now resolves');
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

/** Returns a function that reloads the configuration and logs the result. An invalid one changes nothing. */
function createReloader(read: () => Promise<DaemonConfig>, components: DaemonComponents): (reason: string) => void {
  const { daemon, log } = components;
  return coalesceCalls(async (reason) => {
    try {
      const changes = await applyConfig(read, components);
      daemon.counters.countReload('ok');
      const level = changes.deferred.length > 0 ? 'warn' : 'info';
      log.message(level, 'ETCD_CONFIG', `configuration reloaded (${reason}): ${describeChanges(changes)}`);
    } catch (error) {
      daemon.counters.countReload('failed');
      const message = `reload failed, the old configuration stays in use (${reason}): ${errorMessage(error)}`;
      log.message('error', 'ETCD_CONFIG', message);
    }
  });
}

async function applyConfig(read: () => Promise<DaemonConfig>, components: DaemonComponents): Promise<ConfigChanges> {
  const { active, daemon, outputs, sessions } = components;
  const next = await read();
  const { intervalSeconds } = next.settings;
  const changes = diffConfigs(active.configuration, next);
  const { applied } = changes;
  // Open the new feed and outputs before closing the old ones, which stay in use on failure.
  const feed = applied.includes('connection') || applied.includes('backups') ? await next.openFeed() : undefined;
  try {
    if (applied.includes('outputs')) outputs.open(next.outputs, daemon.state);
  } catch (error) {
    feed?.close();
    throw error;
  }
  active.configuration = mergeReloadable(active.configuration, next);
  daemon.reconfigure(toDaemonSettings(active.configuration));
  if (feed) {
    if (applied.includes('connection')) daemon.resetLocalId();
    sessions.replaceWith(async () => feed);
  } else if (applied.includes('interval')) sessions.setInterval(intervalSeconds);
  return changes;
}

function describeChanges({ applied, deferred }: ConfigChanges): string {
  const summary = applied.length > 0 ? `applied: ${applied.join(', ')}` : 'no reloadable setting changed';
  return deferred.length > 0 ? `${summary}; needs a restart: ${deferred.join(', ')}` : summary;
}

/** Serializes calls to `work`. All calls that arrive during a run are coalesced into one more run. */
export function coalesceCalls(work: (reason: string) => Promise<void>): (reason: string) => void {
  let busy = false;
  let queued: string | undefined;
  const run = async (reason: string) => {
    if (busy) {
      queued = reason;
      return;
    }
    busy = true;
    await work(reason);
    busy = false;
    const next = queued;
    queued = undefined;
    if (next !== undefined) void run(next);
  };
  return (reason) => void run(reason);
}

/** Calls `onChange` when the content of a file changes, following symlinks. Returns a function that stops watching. */
export function watchConfig(files: readonly string[], onChange: () => void, intervalMs = 1000): () => void {
  const read = () => files.map(readOrError).join('\0');
  let lastFingerprint = fingerprintFiles(files);
  let reported = read();
  let lastContent = reported;
  let isSteady = false;
  return repeatEvery(intervalMs, () => {
    const fingerprint = fingerprintFiles(files);
    // Timestamps are coarse, so the files are read until two reads agree.
    if (isSteady && fingerprint === lastFingerprint) return;
    const content = read();
    // Wait for a stable read, because the file could be half written or briefly missing.
    const isSame = content === lastContent;
    isSteady = isSame && fingerprint === lastFingerprint;
    lastFingerprint = fingerprint;
    lastContent = content;
    if (!isSame || content === reported) return;
    reported = content;
    onChange();
  });
}

function readOrError(file: string): string {
  try {
    return `+${readSmallText(file)}`;
  } catch (error) {
    return `-${describeFileError(error)}`;
  }
}
