import { joinLabels, joinNames, plural } from '../../../util/format.ts';
import { hasOnlyTunnel, hasPrivatePort, isReconnecting, lacksAddress } from '../../sample/access.ts';
import { advertisesLoopback, isLoopbackUrl } from '../../sample/client-urls.ts';
import type { MemberView } from '../../view/view.ts';
import type { Check } from '../check.ts';

export const nodeShellAdvice = 'Run etcdoc on an etcd node, where it does not depend on Kubernetes.';

export const addressUnknownCheck: Check = {
  id: 'address-unknown',
  title: 'no reachable address',
  alertText: 'no known address reaches the member',
  alertRemedy: 'Correct its --advertise-client-urls, or pass its address with --endpoints.',
  runbook: 'etcdoc-cannot-see-the-cluster',
  diagnostic: 'health',
  inputs: 'client URLs in the member list, the member id behind each address, etcd_network_active_peers',
  evaluate: ({ members, kubernetes }) => {
    const problem = findAddressProblem(members);
    // endpoint-down reports that no member can be seen.
    if (problem === undefined || kubernetes?.problem !== undefined) return [];
    const { kind, text, unknown } = problem;
    if (kind === 'tunnel')
      return {
        severity: 'warning',
        value: unknown.length,
        unit: 'count',
        text,
        remedy: nodeShellAdvice,
        source: 'the port-forward',
      };
    const impact = kind === 'unreachable' ? 'health unknown' : `${joinLabels(unknown)} cannot be queried from here`;
    return {
      severity: unknown.length > 0 ? 'warning' : 'info',
      value: unknown.length,
      unit: 'count',
      text: unknown.length > 0 ? `${text}; ${impact}` : text,
      remedy:
        kind === 'advertised'
          ? 'Set --advertise-client-urls of each member to an address of its own host, and restart them one at a time.'
          : 'Pass one address per member with --endpoints, or run etcdoc on the host of a member.',
      source: 'the member list, and the member id behind each address',
    };
  },
};

/** `unknown` lists the members that cannot be queried because of the problem. */
export type AddressProblem = { readonly text: string; readonly unknown: readonly MemberView[] } & (
  | { readonly kind: 'advertised'; readonly members: readonly MemberView[] }
  | ({ readonly kind: 'shared' } & SharedAddress)
  | { readonly kind: 'unreachable' | 'tunnel' }
);

export function findAddressProblem(members: readonly MemberView[]): AddressProblem | undefined {
  const unknown = members.filter(
    ({ sample }) => lacksAddress(sample) && !isReconnecting(sample) && !hasPrivatePort(sample),
  );
  if (unknown.some(({ sample }) => hasOnlyTunnel(sample)))
    return { kind: 'tunnel', text: `${joinLabels(unknown)} cannot be queried through Kubernetes`, unknown };
  const faulty = findMisadvertisedMembers(members);
  if (faulty.length > 0 && unknown.every((member) => faulty.includes(member)))
    return { kind: 'advertised', text: describeUrls(faulty, members.length), members: faulty, unknown };
  const shared = findSharedAddress(members);
  if (shared !== undefined) {
    const text = `${shared.address} alternates between ${joinLabels(shared.members)}`;
    return { kind: 'shared', text, ...shared, unknown };
  }
  if (unknown.length === 0) return undefined;
  const addresses = plural(unknown, 'its address', 'their addresses');
  const text = `${joinLabels(unknown)} ${plural(unknown, 'is', 'are')} unreachable from here at ${addresses}`;
  return { kind: 'unreachable', text, unknown };
}

/** "m1, m2 and m3 all advertise http://localhost:2379". */
function describeUrls(faulty: readonly MemberView[], memberCount: number): string {
  const urls = [...new Set(faulty.flatMap(({ sample }) => sample.clientUrls))];
  const isAll = faulty.length === memberCount && memberCount > 2;
  const verb = isAll ? 'all advertise' : plural(faulty, 'advertises', 'advertise');
  return `${joinLabels(faulty)} ${verb} ${urls.length > 2 ? 'only loopback addresses' : joinNames(urls)}`;
}

/** Finds members whose client URLs are all loopback, and so lead clients to the wrong host or member. */
function findMisadvertisedMembers(members: readonly MemberView[]): readonly MemberView[] {
  if (members.length < 2 || members.some(({ sample }) => hasPrivatePort(sample))) return [];
  return members.filter(({ id, sample }) => {
    const isUsedByOther = (url: string) =>
      members.some((other) => other.id !== id && other.sample.clientUrls.includes(url));
    const { clientUrls } = sample;
    const isShared = clientUrls.length > 0 && clientUrls.every((url) => isLoopbackUrl(url) && isUsedByOther(url));
    return isShared || advertisesLoopback(sample);
  });
}

/** An address at which several members respond, such as a load balancer. */
type SharedAddress = { readonly address: string; readonly members: readonly MemberView[] };

function findSharedAddress(members: readonly MemberView[]): SharedAddress | undefined {
  const responding = members.filter(({ sample }) => sample.status !== undefined);
  const [address, backends] =
    [...Map.groupBy(responding, ({ sample }) => sample.endpoint)].find(([, group]) => group.length > 1) ?? [];
  return address === undefined || backends === undefined ? undefined : { address, members: backends };
}
