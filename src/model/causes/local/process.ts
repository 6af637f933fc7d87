import { isLoopback, parseUrlHost, parseUrlPort, stripUrlScheme } from '../../../util/address.ts';
import { formatDuration, joinNames } from '../../../util/format.ts';
import { joinFirstFew } from '../../../util/strings.ts';
import { findCheck } from '../../checks/custom-thresholds.ts';
import type { CommandTarget } from '../../commands/endpoint.ts';
import { listPolledTargets, type PolledTarget } from '../../commands/polled-targets.ts';
import { isPresent } from '../../core/step.ts';
import { timings } from '../../core/timings.ts';
import { isOnThisHost } from '../../sample/access.ts';
import type { LocalProcess } from '../../sample/auto-diagnostics.ts';
import type { SampleError } from '../../sample/sample.ts';
import type { Finding } from '../../view/finding.ts';
import { type CauseContext, connectionChecks } from '../cause-definition.ts';
import { classifyConnectFailure } from '../members/witnesses.ts';

/** The process of a member or endpoint on etcdoc's host. It is known only while a connection fails. */
const findLocalProcess = ({ moment }: CauseContext, id: string): LocalProcess | undefined =>
  moment.sample.diagnostics?.processes?.find(({ targets }) => targets.includes(id));

/** Explains a closed or unknown port of an etcd that runs on this host, and so needs no start. */
export function explainClosedPort(
  context: CauseContext,
  target: CommandTarget & { readonly id: string },
  error: SampleError | undefined,
) {
  const process = findLocalProcess(context, target.id);
  const failure = classifyConnectFailure(error);
  // A member that has never joined advertises no client URL.
  const isPortUnknown = error?.kind === 'other' && context.moment.member(target.id)?.clientUrls.length === 0;
  if (process === undefined || (failure !== 'closed' && !isPortUnknown)) return undefined;
  const { endpoint } = target.sample;
  const address = stripUrlScheme(endpoint);
  const clients = process.listeners?.clients;
  const proof = describeProcess(context, process);
  if (failure === 'closed' && clients?.length && !process.isIsolated && isListening(clients, endpoint) === false)
    return {
      state: `is running, but listens on ${joinNames(clients)}, not on ${address}`,
      proof,
      steps: [
        context.commands.locateFlags(
          `Connect to an address that it listens on, or add ${endpoint} to --listen-client-urls and restart it`,
        ),
      ],
    };
  // The poll can be older than the process, or than its socket.
  if (context.moment.at - process.startedAt < timings.startSeconds * 1000) return undefined;
  if (clients?.length === 0 || failure !== 'closed')
    return {
      state: 'is running, but serves no clients',
      isGuess: true,
      proof,
      steps: [context.commands.logs(target)],
    };
  return {
    state: `is running, but ${address} refuses connections`,
    isGuess: true,
    proof,
    steps: [
      process.isIsolated ? 'Check which ports its container publishes' : 'Check the firewall of this host',
      context.commands.logs(target),
    ],
  };
}

/** The facts about the local etcd that bear on these findings, the most telling first. */
export function listProcessFacts(context: CauseContext, findings: readonly Finding[]): readonly string[] {
  const { moment, view } = context;
  const isAffected = (id: string) => findings.some(({ subject }) => subject === id || subject === 'cluster');
  if (!findings.some(({ check }) => connectionChecks.includes(check)))
    return view.members
      .filter(({ id }) => isAffected(id) && findings.some(({ check }) => findCheck(check)?.tags))
      .flatMap(({ label, sample }) => describeStart(label, sample.host?.nextStart?.unusual?.speed) ?? []);

  const processes = moment.sample.diagnostics?.processes;
  const targets = listPolledTargets(view);
  const isClosedHere = ({ id, member, error }: PolledTarget) =>
    isAffected(id) &&
    classifyConnectFailure(error) === 'closed' &&
    (member === undefined || isOnThisHost(member.sample));
  if (processes?.length === 0) return targets.some(isClosedHere) ? ['no etcd process is visible on this host'] : [];

  return (processes ?? []).flatMap((process) => {
    const target = targets.find(({ id }) => process.targets.includes(id));
    // The local member does not explain why another one fails to respond to etcdoc.
    if (
      target?.member &&
      !isAffected(target.id) &&
      findings.every(({ check }) => check === 'member-down' || check === 'address-unknown')
    )
      return [];
    const { listeners, unusual } = process;
    const peerUrl = target?.sample.peerUrls?.[0] ?? process.peerUrl;
    const peers = listeners?.peers ?? [];
    const isPeerUrlClosed = target && peerUrl && peers.length > 0 && isListening(peers, peerUrl) === false;
    return [
      isPeerUrlClosed && `the local etcd listens for peers on ${joinNames(peers)}, not on its peer URL ${peerUrl}`,
      target && describeStart('the local etcd', unusual?.connections),
      (target === undefined || target.error !== undefined) && describeProcess(context, process),
    ].filter(isPresent);
  });
}

function describeProcess({ moment }: CauseContext, { pid, startedAt, listeners, isIsolated }: LocalProcess): string {
  const age = formatDuration(Math.max(0, moment.at - startedAt) / 1000);
  const ports = listeners?.clients.length ? `, and listens for clients on ${joinNames(listeners.clients)}` : '';
  return `etcd has been running on this host for ${age} (pid ${pid})${ports}${isIsolated ? ' in its own network namespace' : ''}`;
}

function describeStart(subject: string, unusual: readonly string[] = []): string | undefined {
  // A long value, such as a list of cipher suites, does not fit on a line.
  const flags = unusual.map((flag) => (flag.length > 60 ? flag.replace(/=.*/, '') : flag));
  return flags.length === 0 ? undefined : `${subject} was started with ${joinFirstFew(flags, 4)}`;
}

/** Returns undefined if that depends on what the URL's host name resolves to. */
function isListening(listeners: readonly string[], url: string): boolean | undefined {
  const host = parseUrlHost(url) ?? '';
  const hosts = listeners.flatMap((address) =>
    address.endsWith(`:${parseUrlPort(url, 2379)}`) ? (parseUrlHost(`http://${address}`) ?? []) : [],
  );
  if (hosts.some((own) => own === host || own === '0.0.0.0' || own === '::')) return true;
  if (host === 'localhost' || host === '0.0.0.0') return hosts.some(isLoopback);
  return hosts.length === 0 || /^[\d.]+$|:/.test(host) ? false : undefined;
}
