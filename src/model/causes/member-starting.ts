import { formatDuration, joinNames, plural } from '../basics/format.ts';
import { isGiven, onHost, type Step } from '../basics/step.ts';
import { timings } from '../basics/timings.ts';
import { type AskedPlace, addressIn, askedPlaces, namesOfPlaces, peerUrlOf } from '../commands/asked-places.ts';
import { shellWord } from '../commands/command-line.ts';
import { hostIn, portOf } from '../commands/endpoint.ts';
import { trueForSeconds } from '../history/member-history.ts';
import { seesLeader } from '../sample/access.ts';
import { isStarting } from '../view/member-state.ts';
import { isRebooting } from '../view/reboots.ts';
import { waitsForPeers } from '../view/starting.ts';
import {
  type CauseContext,
  type CauseRow,
  detail,
  missingMember,
  type PossibleCause,
  slowRequests,
} from './cause-row.ts';
import { findingsOf, peerConnectionsOf } from './evidence.ts';
import { addLoggedWarning } from './general-evidence.ts';

/** etcd serves no client before it has found its cluster, though its port is open: whatever keeps it from its peers looks like silence. */
export const memberStarting: CauseRow = {
  id: 'member-starting',
  title: 'waiting for peers',
  diagnostic: 'logs',
  states: ['unreachable', 'no-quorum', 'no-tolerance'],
  reads: 'the peer port, client port and metrics of an unresponsive member, etcd_network_active_peers of its peers',
  namedBy: ['member-down', 'endpoint-down'],
  find: (context) => {
    const { view } = context;
    if (view.endpoints.length === 0 && view.members.every((member) => !isStarting(member, 'waiting-for-peers')))
      return [];
    const places = askedPlaces(view);
    const waiting = places.filter((place) => isWaiting(context, place));
    const [first] = waiting;
    if (first === undefined) return [];
    const isServed = places.some((place) => !waiting.includes(place) && runs(place));
    // Where others serve, a member that is gone is a cause of its own.
    const gone = isServed ? [] : places.filter((place) => !waiting.includes(place));
    const stopped = gone.filter(({ error }) => error?.kind === 'refused');
    const isOrdinary = isServed && waiting.every((place) => hasJustStarted(context, place));
    const isOne = waiting.length === 1;
    const lost = first.member ? peerConnectionsOf(context, first.id).disconnectedPeers : [];
    const cause: PossibleCause = {
      about: isOne ? first.member : undefined,
      confidence: isOrdinary ? 'low' : first.peerPort?.members || lost.length > 0 ? 'high' : 'medium',
      severity: isOrdinary ? 'info' : isServed ? undefined : 'critical',
      headline: headlineOf(waiting, gone, places),
      effect: isServed
        ? undefined
        : `${isOne ? 'It serves' : 'They serve'} no clients until a quorum of voters is connected.`,
      dont: isServed
        ? 'take another voter down'
        : 'restore a snapshot or delete data before you have started the others',
      support: isServed ? waiting.flatMap(({ id }) => findingsOf(context, ['member-down'], id)) : silences(context),
      consequences: whatWaitingBrings(context, waiting),
      evidence: [
        signOf(first),
        ...gone.map(({ name, error }) => `${name}: ${error?.text}`),
        lost.length > 0 && `${joinNames(lost)}: no connection to ${first.name}`,
        knownPeersText(first),
        waitedText(context, first),
        first.peerPort?.certificate?.fitsHost === false ? certificateText(first) : detail(certificateText(first)),
      ],
      steps: stopped.length > 0 ? startOthers(context, stopped) : findPeers(context, first, places),
    };
    return stopped.length > 0 ? cause : addLoggedWarning(context, cause);
  },
};

/** Without a member list a metrics page that tells of a start belongs to the endpoint that is silent, where that is one. */
function isWaiting({ view, findings }: CauseContext, { member, peerPort, error }: AskedPlace): boolean {
  if (member)
    return (
      member.state.kind === 'starting' &&
      member.state.phase === 'waiting-for-peers' &&
      !isRebooting({ findings }, member)
    );
  if (waitsForPeers(peerPort)) return true;
  const starting = view.members.filter((one) => isStarting(one, 'waiting-for-peers'));
  return (
    error?.kind === 'timeout' && starting.length >= view.endpoints.filter((one) => one.error.kind === 'timeout').length
  );
}

/** Who refuses our user or our certificate runs, too. */
const runs = ({ error, member }: AskedPlace): boolean =>
  error === undefined ||
  error.kind === 'auth' ||
  error.kind === 'tls' ||
  (member !== undefined && seesLeader(member.sample) === true);

const silences = (context: CauseContext) => findingsOf(context, ['endpoint-down', 'member-down']);

/** The findings that follow when these members do not find their peers. A quorum is lost by them only where no other one is gone. */
export function whatWaitingBrings(
  context: CauseContext,
  waiting: readonly AskedPlace[],
): PossibleCause['consequences'] {
  const failed = askedPlaces(context.view).filter(({ error }) => error !== undefined);
  const areAll = waiting.length > 0 && failed.every(({ id }) => waiting.some((place) => place.id === id));
  return [
    ...missingMember,
    ...waiting.flatMap(({ id }) =>
      context.findings.filter(({ subject, check }) => subject === id && ofWaiting.has(check)),
    ),
    ...(areAll ? (['quorum-lost', 'endpoint-down', 'split-view'] as const) : []),
    ...(areAll && context.view.clusterId === undefined ? (['member-down'] as const) : []),
    ...(waiting.length > 0 ? (['stale'] as const) : []),
  ];
}

const ofWaiting: ReadonlySet<string> = new Set([
  'member-down',
  'linearizable-read',
  'no-new-entry',
  'follower-lag',
  ...slowRequests,
]);

function headlineOf(
  waiting: readonly AskedPlace[],
  gone: readonly AskedPlace[],
  places: readonly AskedPlace[],
): string {
  const who =
    waiting.length > 1 && waiting.length === places.length ? `All ${places.length} members` : namesOfPlaces(waiting);
  const waits = `${who} ${plural(waiting, 'is', 'are')} waiting for`;
  const isNamed = gone.length > 0 && gone.length < 3 && gone.every(({ name, label }) => name === label);
  if (!isNamed) return `${waits} ${plural(waiting, 'its', 'their')} peers.`;
  const areDown = gone.every(({ error }) => error?.kind === 'refused');
  return `${waits} ${namesOfPlaces(gone)}${areDown ? `, which ${plural(gone, 'is', 'are')} down` : ''}.`;
}

/** For how long it was seen silent; undefined where it was so from the first look on. */
function silentSeconds({ moment }: CauseContext, { id }: AskedPlace): number | undefined {
  const seconds = trueForSeconds(moment, id, ({ statusError }) => statusError?.kind === 'timeout');
  return seconds !== undefined && seconds < moment.historySeconds() ? seconds : undefined;
}

const waitedSeconds = (context: CauseContext, place: AskedPlace): number | undefined =>
  place.member?.readings.uptimeSeconds.value ?? silentSeconds(context, place);

const hasJustStarted = (context: CauseContext, place: AskedPlace): boolean =>
  (waitedSeconds(context, place) ?? Number.POSITIVE_INFINITY) < timings.startSeconds;

function waitedText(context: CauseContext, place: AskedPlace): string | undefined {
  const seconds = waitedSeconds(context, place);
  return seconds ? `${place.name} has been waiting for at least ${formatDuration(seconds)}` : undefined;
}

const signOf = ({ name, peerPort }: AskedPlace): string =>
  peerPort && waitsForPeers(peerPort)
    ? `not frozen: ${name} responds on its peer port ${portOf(peerPort.url, 2380)} but does not serve clients yet`
    : `not frozen: ${name} serves metrics and has seen no leader since it started`;

function knownPeersText({ member, peerPort, name }: AskedPlace): string | undefined {
  const known = member ? undefined : peerPort?.members;
  const listed = known?.map((peer) => `${peer.name} at ${peer.peerUrls.map(addressIn).join(' or ')}`.trimStart());
  return listed && `member list of ${name}: ${listed.join(', ')}`;
}

function certificateText({ member, peerPort, name }: AskedPlace): string | undefined {
  const names = member ? undefined : peerPort?.certificate?.names;
  return (
    names &&
    `the peer certificate of ${name} is valid for ${joinNames(names) || 'no address'}; peers reject it if its peer URL has a different host`
  );
}

const startOthers = ({ commands }: CauseContext, gone: readonly AskedPlace[]): Step[] => [
  `Start etcd on ${gone.length > 2 ? 'the other members' : namesOfPlaces(gone)} with ${plural(gone, 'its existing data directory', 'their existing data directories')}`,
  ...gone.slice(0, 1).flatMap((place) => [commands.state(place), commands.logs(place)]),
];

/** The others run, or nothing is known of them. */
function findPeers({ commands }: CauseContext, place: AskedPlace, places: readonly AskedPlace[]): Step[] {
  const own = peerUrlOf(place);
  const others = [...places.map(peerUrlOf), ...(place.peerPort?.members ?? []).map(({ peerUrls }) => peerUrls[0])];
  const other = others.find((url) => url !== undefined && url !== own);
  const isOpen = place.peerPort?.state === 'answers';
  const suspects = [!isOpen && 'firewall rules', !own?.startsWith('http:') && 'peer certificates', 'peer URLs'];
  return [
    ...(places.length === 1
      ? [
          'Check whether the other members are running (pass all of them with --endpoints), and start those that are not',
        ]
      : []),
    ...(other === undefined ? [] : [onHost(place, connectTo(other), 'tests the connection to its peers')]),
    ...(own === undefined
      ? []
      : [
          onHost(
            'from the other members',
            connectTo(own),
            isOpen
              ? 'the port is open from here; a timeout there means that the path is blocked'
              : 'tests the connection from its peers',
          ),
        ]),
    commands.logs(place),
    `Check ${joinNames(suspects.filter(isGiven))}. The member starts serving once it reaches a quorum`,
  ];
}

const connectTo = (url: string): string => `nc -vz ${shellWord(hostIn(url) ?? 'HOST')} ${portOf(url, 2380)}`;
