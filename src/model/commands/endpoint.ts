import { isLoopback } from '../basics/loopback.ts';
import { type CommandStep, onHost } from '../basics/step.ts';
import type { MemberView } from '../view/view.ts';
import { shellWord } from './command-line.ts';

/** A member, or an endpoint whose member is unknown. */
export type Addressed = { readonly sample: { readonly endpoint: string; readonly peerUrls?: readonly string[] } };

/** The host on which a command is run. */
export type CommandPlace = Addressed & { readonly label: string };

/** Returns undefined if only a metrics URL is known. Unlike an API endpoint, such a URL has a path. */
export function endpointOf({ sample: { endpoint } }: Addressed): string | undefined {
  return endpoint === '' || /^[a-z]+:\/\/[^/]*\/./i.test(endpoint) ? undefined : endpoint;
}

/** Marks where the user must fill in an endpoint. */
export const endpointPlaceholder = 'ENDPOINT';

/**
 * If only a member's metrics URL is known, etcdctl runs on its host with the default endpoint. With several members on
 * one host that could be the wrong member, so the returned function substitutes the placeholder.
 */
export function createAddressing(members: readonly Addressed[]): <T extends Addressed>(member: T) => T {
  const hosts = members.map(({ sample }) => hostIn(sample.endpoint));
  return (member) => {
    const host = hostIn(member.sample.endpoint);
    const isAlone = hosts.filter((other) => other === host).length < 2;
    if (endpointOf(member) !== undefined || host === undefined || isAlone) return member;
    return { ...member, sample: { ...member.sample, endpoint: endpointPlaceholder } };
  };
}

/** Strips the brackets from an IPv6 address. */
export function hostIn(url: string): string | undefined {
  const [, address, name] = /^[a-z]+:\/\/(?:\[([^\]]+)\]|([^:/]+))/i.exec(url) ?? [];
  return address ?? name;
}

export function portOf(url: string | undefined, defaultPort: number): string {
  return /:(\d+)(?:\/|$)/.exec(url ?? '')?.[1] ?? String(defaultPort);
}

export const clientPortOf = ({ sample }: MemberView): string =>
  portOf(endpointOf({ sample }) ?? sample.clientUrls[0], 2379);

/** The shell-quoted host of the peer URL, or else of a client URL. A member's name need not be a hostname. */
export function peerHostOf({ sample }: MemberView): string {
  const [host = 'HOST'] = [...sample.peerUrls, sample.endpoint, ...sample.clientUrls].flatMap(
    (url) => hostIn(url) ?? [],
  );
  return shellWord(host);
}

/** Tests whether large packets reach a member's host. A tunnel with a small MTU lets only heartbeats through. */
export const pingLarge = (from: Parameters<typeof onHost>[0], member: MemberView): CommandStep =>
  onHost(
    from,
    `ping -c 3 -M do -s 1400 ${peerHostOf(member)}`,
    'if this fails but -s 1000 works, the MTU is too large',
  );

/** Skips loopback addresses, which would lead to whichever node talosctl is configured for. */
export function talosctl({ sample }: CommandPlace, args: string): string {
  const hosts = [sample.endpoint, ...(sample.peerUrls ?? [])].map(hostIn);
  const host = hosts.find((candidate) => candidate !== undefined && !isLoopback(candidate)) ?? 'NODE';
  return `talosctl -n ${shellWord(host)} ${args}`;
}
