import { addressesOf as lookUp } from '../../system/host-addresses.ts';
import { errorMessage } from '../../text/errors.ts';
import { askAgainMs, askDaemon, type DaemonPort, failuresToSilence, isOurs } from './ask-daemon.ts';

export type NamedDaemonsOptions = DaemonPort & {
  readonly everyMs?: number | undefined;
  readonly addressesOf?: ((name: string) => Promise<readonly string[]>) | undefined;
};

/** No cluster has more: a name with more addresses means something else. */
const mostHosts = 16;

/**
 * Watches the daemons that one DNS name leads to, such as the name of a headless Service; each tells the id of its member. The last known
 * addresses stay in use while DNS fails.
 */
export function watchNamedDaemons(options: NamedDaemonsOptions) {
  const { everyMs = askAgainMs, addressesOf = resolved } = options;
  /** By member id: failures in a row of each daemon that has answered. */
  const failures = new Map<string, number>();
  let hosts: readonly string[] = [];
  let askedMono = Number.NEGATIVE_INFINITY;
  let resolving = false;
  let problem: string | undefined;

  async function resolve(name: string): Promise<void> {
    try {
      hosts = (await addressesOf(name)).slice(0, mostHosts);
      problem = undefined;
    } catch (error) {
      problem = `serve.peers: ${name} resolves to no hosts (${errorMessage(error)}), so each daemon reports cluster alerts`;
    }
    resolving = false;
  }

  async function askAll(): Promise<void> {
    const others = hosts.filter((host) => !isOurs(host, options));
    const answers = await Promise.all(others.map((host) => askDaemon(host, options)));
    const ids = new Set(answers.flatMap((answer) => answer?.memberId ?? []));
    for (const [id, failed] of failures) {
      if (ids.has(id)) continue;
      if (failed + 1 >= failuresToSilence) failures.delete(id);
      else failures.set(id, failed + 1);
    }
    for (const id of ids) failures.set(id, 0);
  }

  return {
    /** Starts to ask them when that is due; returns at once. */
    ask(name: string) {
      if (performance.now() - askedMono < everyMs) return;
      askedMono = performance.now();
      if (hosts.length > 0) void askAll();
      // A lookup may hang.
      if (resolving) return;
      resolving = true;
      const isFirst = hosts.length === 0;
      void resolve(name).then(() => (isFirst ? askAll() : undefined));
    },
    answers: (memberId: string) => failures.has(memberId),
    /** Why the name leads to no hosts, in one sentence. */
    problem: () => (hosts.length === 0 ? problem : undefined),
  };
}

const resolved = async (name: string): Promise<readonly string[]> => (await lookUp(name)).map(({ address }) => address);
