import { dropUnlistedIds } from '../../util/collections.ts';
import { joinNames, plural } from '../../util/format.ts';
import { timings } from '../core/timings.ts';
import { getMemberLabel, hasUnverifiedPage, isRefusal } from '../sample/access.ts';
import { privatePortText } from '../sample/client-urls.ts';
import { getPeerLinkState, listMetricSets } from '../sample/peer-link-state.ts';
import type { PeerPortSample } from '../sample/peer-port-sample.ts';
import type { ClusterSample, ErrorCode, MemberSample, SampleError, Witness } from '../sample/sample.ts';
import { createTrafficTracker } from './peer-traffic.ts';

/**
 * Judges the members that etcdoc cannot query although nothing is wrong with them. Call `listen` on each sample, probe
 * the peer ports of the members that are not `heard`, and then call `judge`.
 */
export function createWitnessTracker() {
  const measureTraffic = createTrafficTracker();
  /** The last verdict on each member: its error, or `running`. */
  const verdicts = new Map<string, { readonly verdict: SampleError | 'running'; readonly mono: number }>();

  function judgeMember(member: MemberSample, witness: Witness, { members, mono }: ClusterSample): MemberSample {
    const observers = members.filter((other) => other !== member && dropUnverifiedPage(other).metrics);
    if (witness.reason === 'credentials') return judgeRejection(member, witness, members);
    const decided = decide(member, witness, observers);
    if (decided !== undefined) verdicts.set(member.id, { verdict: decided, mono });
    // The last verdict holds until the next probe finishes.
    const last = verdicts.get(member.id);
    const verdict = last && Math.abs(mono - last.mono) <= timings.failoverSeconds * 1000 ? last.verdict : undefined;
    // A relayed page can be from before the failure.
    if (typeof verdict === 'object')
      return { ...member, statusError: verdict, metrics: undefined, metricsError: verdict, host: undefined };
    const isRunning = verdict === 'running' || member.metrics !== undefined;
    const metricsError = member.metrics ? undefined : member.metricsError && privatePort;
    return { ...member, statusError: privatePort, metricsError, witness: { ...witness, isRunning } };
  }

  return {
    listen(members: readonly MemberSample[], isPrivate: (member: MemberSample) => boolean): readonly MemberSample[] {
      const reasons = members.map((member): Witness['reason'] | undefined => {
        if (member.status !== undefined || isRefusal(member.statusError)) return undefined;
        if (isPrivate(member)) return 'private-port';
        return credentialCodes.has(member.statusError?.code) ? 'credentials' : undefined;
      });
      dropUnlistedIds(verdicts, members);
      if (!reasons.some(Boolean)) return members;
      const getTraffic = measureTraffic(members.map(dropUnverifiedPage));
      return members.map((member, index) => {
        const reason = reasons[index];
        return reason === undefined ? member : { ...member, witness: { reason, traffic: getTraffic(member.id) } };
      });
    },
    judge(sample: ClusterSample): ClusterSample {
      if (!sample.members.some(({ witness }) => witness)) return sample;
      const members = sample.members.map((one) => (one.witness ? judgeMember(one, one.witness, sample) : one));
      return { ...sample, members };
    },
  };
}

const dropUnverifiedPage = (member: MemberSample): MemberSample =>
  hasUnverifiedPage(member) ? { ...member, metrics: undefined } : member;

const privatePort: SampleError = { kind: 'address', text: privatePortText };

/** Returns undefined if the evidence is unclear. */
function decide(
  { peerPort }: MemberSample,
  { traffic }: Witness,
  observers: readonly MemberSample[],
): SampleError | 'running' | undefined {
  if (traffic === 'heard') return 'running';
  // A firewall can stop the probe alone, so the counters decide if there are any.
  if (traffic === 'unclear' && peerPort?.state === 'unreachable' && observers.length > 0) return undefined;
  if (peerPort !== undefined && peerPort.state !== 'answers') return describePort(peerPort);
  if (traffic === 'unclear' || traffic === 'suspect') return peerPort && 'running';
  const names = joinNames(observers.map(getMemberLabel));
  const silence = `${names} ${plural(observers, 'receives', 'receive')} nothing from it`;
  return { kind: 'other', code: 'lost-by-peers', text: peerPort ? `its peer port responds, but ${silence}` : silence };
}

/** Whether a probe that is under way, or a longer observation, can still change the verdict on the member. */
export function isVerdictPending({ witness, peerPort }: MemberSample): boolean {
  if (witness?.reason !== 'private-port' || witness.traffic === 'heard') return false;
  return peerPort === undefined || (witness.traffic === 'unclear' && peerPort.state === 'unreachable');
}

function describePort({ state, url }: PeerPortSample): SampleError {
  const port = `its peer port (${url})`;
  if (state === 'refuses') return { kind: 'refused', code: 'port-closed', text: `${port} refuses connections` };
  if (state === 'closes') return { kind: 'reset', text: `${port} closes connections` };
  if (state === 'silent') return { kind: 'timeout', text: `${port} accepts connections, but does not respond` };
  return { kind: 'timeout', code: 'connect-timeout', text: `${port} is unreachable` };
}

/** The TLS errors that other credentials would avoid. */
const credentialCodes = new Set<ErrorCode | undefined>([
  'server-ca-unknown',
  'server-auto-tls',
  'client-cert-missing',
  'client-cert-expired',
  'client-cert-not-yet-valid',
  'client-cert-usage',
  'client-cert-rejected',
  'client-ca-unknown',
]);

/**
 * The failed handshake shows that the process runs, so the peers only have to be connected to it. If most members
 * accept the same credentials, the error is this member's own, and its other clients can have it too.
 */
function judgeRejection(member: MemberSample, witness: Witness, members: readonly MemberSample[]): MemberSample {
  const pages = listMetricSets(members.filter((other) => other !== member));
  const isConnected = witness.traffic !== 'silent' && getPeerLinkState(member.id, pages) === 'connected';
  if (!isConnected || member.statusError === undefined) return { ...member, witness: undefined };
  const accepting = members.filter(({ status, endpoint }) => status && endpoint.startsWith('https:'));
  const isOwnFault = accepting.length > members.filter((other) => other.witness?.reason === 'credentials').length;
  const statusError: SampleError = isOwnFault ? member.statusError : { ...member.statusError, kind: 'address' };
  return { ...member, statusError, witness: { ...witness, isRunning: true } };
}
