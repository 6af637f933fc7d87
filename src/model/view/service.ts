import { plural } from '../../util/format.ts';
import { areAlarmsHidden, areMembersKnown, seesLeader } from '../sample/access.ts';
import type { ErrorCode } from '../sample/sample.ts';
import type { Facts } from './facts.ts';
import { hasIssue } from './member-state.ts';
import { countsTowardsQuorum } from './quorum.ts';

/**
 * What the evidence says about clients' reads and writes. Only `works` allows the claim that they work.
 * `no-connection`: every API fails the TLS handshake for a reason on the server's side.
 */
export type ServiceState = 'works' | 'no-connection' | 'alarms-hidden' | 'unknown';

export function assessService(facts: Facts): ServiceState {
  const { members, quorum, alarms, commitsStalledSince } = facts;
  if (isServerRejectedEverywhere(facts)) return 'no-connection';
  // The put rate cannot replace the alarms: it stays above zero for a while after one is raised.
  if (areAlarmsHidden(members.map(({ sample }) => sample))) return 'alarms-hidden';
  const hasQuorum = quorum.state === 'ok' && quorum.healthy + (quorum.unknown ?? 0) >= quorum.needed;
  if (!hasQuorum || alarms.length > 0 || commitsStalledSince !== undefined || areReadsFailing(facts)) return 'unknown';
  const hasApi = members.some(({ sample }) => sample.status !== undefined && seesLeader(sample));
  return hasApi || isStoringWrites(facts) ? 'works' : 'unknown';
}

/** The state in one sentence. */
export function describeService(facts: Facts): string {
  switch (assessService(facts)) {
    case 'works':
      return 'Reads and writes work.';
    case 'no-connection': {
      const scope = areMembersKnown(facts) ? '' : ` to ${plural(facts.endpoints, 'this endpoint', 'these endpoints')}`;
      return `Clients cannot connect${scope}.${isStoringWrites(facts) ? ' Open connections still work.' : ''}`;
    }
    case 'alarms-hidden':
      return 'Whether writes work is unknown: this user cannot read alarms.';
    case 'unknown':
      return 'Whether writes work is unknown.';
  }
}

/** These fail for every client. Other TLS errors can be due to etcdoc's own certificate, CA file or address. */
const serverFaults: ReadonlySet<ErrorCode | undefined> = new Set([
  'server-cert-expired',
  'server-cert-not-yet-valid',
  'server-internal-error',
] as const);

function isServerRejectedEverywhere({ members, endpoints }: Facts): boolean {
  const errors = [...members.map(({ sample }) => sample.statusError), ...endpoints.map(({ error }) => error)];
  const isRejected = (code: ErrorCode | undefined) => serverFaults.has(code) || code === 'port-closed';
  return errors.some((error) => serverFaults.has(error?.code)) && errors.every((error) => isRejected(error?.code));
}

/** Goes by the latest linearizable read. A member with a known problem of its own says nothing about the others. */
function areReadsFailing({ members }: Facts): boolean {
  const serving = members.filter((member) => countsTowardsQuorum(member) && !hasIssue(member, 'defragmenting'));
  const [latest] = serving.flatMap(({ sample }) => sample.linearizable ?? []).sort((a, b) => b.at - a.at);
  return latest?.error !== undefined && latest.error.kind !== 'auth';
}

const isStoringWrites = ({ members }: Facts): boolean =>
  members.some(({ readings }) => (readings.putsPerSecond.value ?? 0) > 0);
