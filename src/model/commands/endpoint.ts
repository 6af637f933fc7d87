import { isLoopback } from '../basics/loopback.ts';
import { type CommandStep, onHost } from '../basics/step.ts';
import type { MemberView } from '../view/view.ts';
import { shellWord } from './command-line.ts';

/** A member, or an endpoint of which the member is not known. */
export type Addressed = { readonly sample: { readonly endpoint: string; readonly peerUrls?: readonly string[] } };

/** The host on which a command is run. */
export type CommandPlace = Addressed & { readonly label: string };

/** The endpoint of the API. Undefined when only a metrics page is known: its URL has a path, an endpoint has none. */
export function endpointOf({ sample: { endpoint } }: Addressed): string | undefined {
  return endpoint === '' || /^[a-z]+:\/\/[^/]*\/./i.test(endpoint) ? undefined : endpoint;
}

/** Stands in a command for an endpoint that a person has to put in. */
export const endpointPlaceholder = 'ENDPOINT';

/**
 * Returns the member as commands can address it. When only its metrics page is known, etcdctl runs on its host and
 * asks the member there. With several members on one host that could be the wrong one, so a person has to put in the
 * endpoint.
 */
export function createAddressing(members: readonly Addressed[]): <T extends Addressed>(member: T) => T {
  const hosts = members.map(({ sample }) => hostIn(sample.endpoint));
  return (member) => {
    const host = hostIn(member.sample.endpoint);
    const alone = hosts.filter((other) => other === host).length < 2;
    if (endpointOf(member) !== undefined || host === undefined || alone) return member;
    return { ...member, sample: { ...member.sample, endpoint: endpointPlaceholder } };
  };
}

/** The host in a URL, without the brackets of IPv6. */
export function hostIn(url: string): string | undefined {
  const [, address, name] = /^[a-z]+:\/\/(?:\[([^\]]+)\]|([^:/]+))/i.exec(url) ?? [];
  return address ?? name;
}

/** The port in a URL, for commands; `usual` when the URL has none. */
export function portOf(url: string | undefined, usual: number): string {
  return /:(\d+)(?:\/|$)/.exec(url ?? '')?.[1] ?? String(usual);
}

/** The client port of a member, for commands. */
export const clientPortOf = ({ sample }: MemberView): string =>
  portOf(endpointOf({ sample }) ?? sample.clientUrls[0], 2379);

/** The host of a member for commands: that of its peer URL, else of an address at which it is asked. A name or an id is no host. */
export function peerHostOf({ sample }: MemberView): string {
  const [host = 'HOST'] = [...sample.peerUrls, sample.endpoint, ...sample.clientUrls].flatMap(
    (url) => hostIn(url) ?? [],
  );
  return shellWord(host);
}

/** Tells whether large packets reach the host of a member: a tunnel whose MTU is too small lets only heartbeats through. */
export const pingLarge = (from: Parameters<typeof onHost>[0], member: MemberView): CommandStep =>
  onHost(
    from,
    `ping -c 3 -M do -s 1400 ${peerHostOf(member)}`,
    'if this fails but -s 1000 works, the MTU is too large',
  );

/** Calls talosctl on the node of a member. A loopback address would lead to whatever node talosctl is set up for. */
export function talosctl({ sample }: CommandPlace, what: string): string {
  const hosts = [sample.endpoint, ...(sample.peerUrls ?? [])].map(hostIn);
  const host = hosts.find((one) => one !== undefined && !isLoopback(one)) ?? 'NODE';
  return `talosctl -n ${shellWord(host)} ${what}`;
}
