import { namesOf } from '../basics/format.ts';
import { isLoopback } from '../basics/loopback.ts';
import { type CommandStep, onHost, remarked } from '../basics/step.ts';
import { timings } from '../basics/timings.ts';
import { addressIn } from '../commands/asked-places.ts';
import { hostIn, peerHostOf, portOf } from '../commands/endpoint.ts';
import { trueForSeconds } from '../history/member-history.ts';
import { seesLeader } from '../sample/access.ts';
import type { MemberSample } from '../sample/sample.ts';
import type { MemberView } from '../view/view.ts';
import type { CauseContext, PossibleCause } from './cause-row.ts';
import { activeLinks, findingsOf, leaderOrVoter } from './evidence.ts';

/** Host and port at which the member list has a member for its peers, as nc takes them. */
export const peerAddress = (member: MemberView): string =>
  `${peerHostOf(member)} ${portOf(member.sample.peerUrls[0], 2380)}`;

export const fromOthers = (member: MemberView, remark?: string): CommandStep =>
  onHost('from the other members', `nc -vz ${peerAddress(member)}`, remark);

/**
 * A member that is connected to its peers, while none of them is connected to it: it does not listen where the member list says, or a firewall
 * drops one direction. A connection from here tells which.
 */
export function unreachableAtPeerUrl(context: CauseContext, member: MemberView): PossibleCause | undefined {
  const { commands, view } = context;
  const { id, label, sample } = member;
  const others = view.members.filter((other) => other.id !== id && other.sample.metrics !== undefined);
  const { peerPort } = sample;
  const refuses = peerPort?.state === 'refuses' && others.every((other) => !activeLinks(other.sample, id));
  if (others.length === 0 || seesLeader(sample) !== true) return undefined;
  if (!refuses && !staysUnreached(context, member, others)) return undefined;
  const voter = leaderOrVoter(view);
  const found = peerPort?.foundAt;
  const listens = onHost(member, 'ss -ltnp | grep -E "etcd|k3s"', 'use its peer port as PORT below');
  const update = voter && commands.etcdctl(voter, 'member update', id, `--peer-urls=${newPeerUrl(sample, refuses)}`);
  const isMoved = refuses || found !== undefined;
  return {
    about: member,
    confidence: 'high',
    severity: 'warning',
    headline: refuses
      ? `${label} is running but not listening on its peer URL.`
      : `Peers cannot reach ${label} at its peer URL.`,
    effect: `Reads and writes work, but ${label} could not receive a snapshot.`,
    support: others.flatMap((other) => findingsOf(context, ['peer-disconnected'], other.id)),
    evidence: [
      refuses && `${addressIn(peerPort.url)} refuses connections, although the client port responds`,
      found && `etcd serves peers at ${found}`,
      `${namesOf(others)}: no active connection to it at ${sample.peerUrls.join(', ')}`,
      refuses ? 'it reaches them, and sees the leader' : 'it is connected to all of them, and sees the leader',
    ],
    against: refuses ? undefined : 'not down: it responds to etcdoc',
    steps: [
      !refuses &&
        fromOthers(member, 'refused means it listens elsewhere; a timeout means a firewall drops this direction'),
      !found &&
        (refuses
          ? listens
          : onHost(member, 'ss -ltnp', 'shows where etcd listens for peers; compare with --listen-peer-urls')),
      update &&
        remarked(update, `if it has moved permanently${isMoved ? '' : '; use the address that its peers can reach'}`),
      isMoved && `Otherwise restore --listen-peer-urls of ${label}. If that is unchanged, check the firewall`,
    ],
  };
}

/** Whether it has been so for longer than a start takes. */
function staysUnreached(
  { moment }: CauseContext,
  { id, readings, sample }: MemberView,
  others: readonly MemberView[],
): boolean {
  const hasLost = (one: MemberSample) => activeLinks(one, id) === 0;
  return (
    (readings.uptimeSeconds.value ?? 0) >= timings.startSeconds &&
    others.every(
      (other) =>
        (activeLinks(sample, other.id) ?? 0) > 0 &&
        (trueForSeconds(moment, other.id, hasLost) ?? 0) >= timings.electionSeconds,
    )
  );
}

/** As much of the new peer URL as is known. Where the API answers on the listed host, only the port can have changed. */
function newPeerUrl(
  { peerPort, peerUrls: [listed = ''], clientUrls, endpoint }: MemberSample,
  refuses: boolean,
): string {
  if (peerPort?.foundAt !== undefined) return peerPort.foundAt;
  if (!refuses) return 'PEER_URL';
  const withoutPort = (url: string) => addressIn(url).replace(/:\d+\/?$/, '');
  const hosts = [...clientUrls, endpoint].map(withoutPort);
  const elsewhere = hosts.find((host) => !isLoopback(hostIn(`http://${host}`) ?? ''));
  const host = hosts.includes(withoutPort(listed)) ? withoutPort(listed) : (elsewhere ?? withoutPort(listed));
  return `${listed.split(':')[0]}://${host}:PORT`;
}
