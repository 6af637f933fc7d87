import { repeatEvery } from '../system/repeat.ts';
import { hostPort } from '../text/host.ts';
import { type Assembly, assemble } from './assembly.ts';
import type { Configuration } from './configuration.ts';
import { type Listener, type ListenerOptions, openListener } from './http/listener.ts';
import type { LineSink } from './log/line-queue.ts';
import { reloading, watchConfig } from './reload.ts';
import { takeSignals } from './signals.ts';
import type { ServeSettings } from './state/settings.ts';

/** What the command line gives to the daemon. */
type DaemonProgram = {
  readonly version: string;
  /** Reads the configuration as it is now; rejects with a UsageError when it cannot be used. */
  readonly read: () => Promise<Configuration>;
  /** The config files: the daemon reads them again when they change. */
  readonly files: readonly string[];
  readonly sink: LineSink;
};

/** How long the end may take: for answers under way, for queued notices, for log lines. */
const deadlines = { listenerMs: 1000, outputsMs: 3000, linesMs: 2000 };

/** Runs the daemon until a signal ends it, whatever etcd does meanwhile. */
export async function runDaemon(program: DaemonProgram): Promise<void> {
  const started = takeSignals();
  const configuration = await program.read();
  const assembly = assemble(configuration, program);
  const { daemon, sessions, outputs, memberPage, log } = assembly;
  const feed = await configuration.open();
  outputs.open(configuration.outputs, daemon.state);
  const options = listenerOptions(program.version, configuration.settings);
  const listener = await openListener(options, daemon.state, { memberPage: memberPage.text });
  logStart(program.version, assembly, listener);

  const unwatch = startPeriodicChecks(assembly, listener);
  const reload = reloading(program.read, assembly);
  const unwatchConfig = watchConfig(program.files, () => reload('the file changed'));
  started({ reload: () => reload('SIGHUP'), end: sessions.stop });
  try {
    await sessions.run(async () => feed);
  } finally {
    unwatch();
    unwatchConfig();
    await Promise.all([listener.close(deadlines.listenerMs), outputs.close(deadlines.outputsMs)]);
    log.message('info', 'ETCD_STOP', 'ended');
    await log.flush(deadlines.linesMs);
  }
}

function listenerOptions(version: string, settings: ServeSettings): ListenerOptions {
  const { listen, tlsCertFile: cert, tlsKeyFile: key, tokenFile, metrics, certFrom, keyFrom, tokenFrom } = settings;
  const tls = cert !== undefined && key !== undefined ? { cert, key, certFrom, keyFrom } : undefined;
  return { listen, version, tls, tokenFile, tokenFrom, metrics };
}

function logStart(version: string, { inForce, log }: Assembly, { address }: Listener): void {
  const { settings, plan } = inForce.configuration;
  const where = hostPort(address.host, address.port);
  const asked = (plan.endpoints.length > 0 ? plan.endpoints : plan.metricsUrls).join(',');
  const start = { version, listen: where, scope: settings.scope, interval: settings.intervalSeconds, endpoints: asked };
  log.message('info', 'ETCD_START', `etcdoc ${version} is listening on ${where} and monitoring ${asked}`, start);
}

/** Checks each second that the loop still takes samples, and logs new problems with outputs and files. Returns a function that stops it. */
export function startPeriodicChecks({ daemon, outputs, log, peers }: Assembly, listener: Listener): () => void {
  let known: readonly string[] = [];
  return repeatEvery(1000, () => {
    daemon.watch();
    for (const problem of outputs.newProblems()) log.message('warn', 'ETCD_OUTPUT', problem);
    const problems = [peers.problem() ?? [], ...listener.problems(), ...(daemon.state.sample?.notices ?? [])].flat();
    for (const problem of problems) if (!known.includes(problem)) log.message('error', 'ETCD_CONFIG', problem);
    known = problems;
  });
}
