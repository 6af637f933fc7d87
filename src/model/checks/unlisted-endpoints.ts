import { firstFew } from '../basics/first-few.ts';
import { plural } from '../basics/format.ts';
import { hostIn } from '../commands/endpoint.ts';
import type { Moment } from '../history/moment.ts';
import { answered, unstarted } from '../sample/access.ts';
import type { EndpointSample, ErrorKind, MemberSample } from '../sample/sample.ts';
import type { Facts } from '../view/derive-view.ts';
import type { Check } from './check.ts';
import { isJustAdded } from './member-unstarted.ts';

/** How many endpoints a text names. */
export const namedEndpoints = 3;

/** Only of endpoints that a person gave: what etcdoc found by itself may be old. */
export const unlistedEndpointCheck: Check = {
  id: 'unlisted-endpoint',
  title: 'endpoint not in the member list',
  reads: 'the given endpoints and the member list',
  forSeconds: 10,
  evaluate: (facts, { moment }) => {
    const names = unlistedEndpoints(facts, moment).map(({ endpoint }) => endpoint);
    if (names.length === 0) return [];
    return {
      // A person has said that a member is there: a script must not be told that all is well.
      severity: 'critical',
      value: names.length,
      text: `${unlistedText(facts, names.length)}: ${firstFew(names, namedEndpoints)}`,
      remedy:
        'Remove the endpoint from the list. If a member ran there, keep its data directory until you are sure that this cluster has all data: it was removed, or the cluster was restored or started with --force-new-cluster.',
      source: 'member list',
    };
  },
  cleared: () => 'all given endpoints respond again or were removed from the list',
};

/** "2 of 3 given endpoints lead to no member". */
export const unlistedText = ({ given = [] }: Facts, count: number): string =>
  `${count} of ${given.length} endpoints ${plural(count, 'is', 'are')} not in the member list`;

/** Errors that say nothing against the endpoint, or that another check tells. */
const toldElsewhere: ReadonlySet<ErrorKind> = new Set(['auth', 'local', 'cluster-mismatch']);

/** The given endpoints at which no member answers, and which no member that is away accounts for. */
export function unlistedEndpoints({ given, endpoints, clusterId }: Facts, moment: Moment): readonly EndpointSample[] {
  if (given === undefined || clusterId === undefined) return [];
  const { members } = moment.sample;
  const joining = members.filter((member) => unstarted(member) && isJustAdded(moment, member.id));
  const failed = withoutThoseOf(
    joining,
    endpoints.filter(({ error }) => !toldElsewhere.has(error.kind)),
  );
  if (failed.length > members.filter(isDown).length) return failed;
  // Each may be another address of a member that is down, unless it failed while all were up.
  const before = moment.last(({ sample }) => sample.members.length > 0 && !sample.members.some(isDown));
  return failed.filter(({ endpoint }) => before?.sample.endpoints.some((one) => one.endpoint === endpoint));
}

/** Whether all of them are on the hosts of members that have never started. */
export const areAllAwaited = (facts: Facts, moment: Moment): boolean =>
  withoutThoseOf(moment.sample.members.filter(unstarted), unlistedEndpoints(facts, moment)).length === 0;

const isDown = (member: MemberSample): boolean => !answered(member) && !unstarted(member);

/** A member tells its client URL at its first start. Until then one endpoint on its host is taken for it. */
function withoutThoseOf(members: readonly MemberSample[], endpoints: readonly EndpointSample[]) {
  return members.reduce((left, { peerUrls }) => {
    const own = left.find(({ endpoint }) => peerUrls.some((url) => hostIn(url) === hostIn(endpoint)));
    return left.filter((one) => one !== own);
  }, endpoints);
}
