import { isLoopback, parseUrlHost, parseUrlPort } from '../../util/address.ts';
import { quoteShellArg } from '../../util/strings.ts';
import { type CommandStep, onHost } from '../core/step.ts';
import type { MemberView } from '../view/view.ts';

/** A member, or an endpoint whose member is unknown. */
export type Addressable = {
  readonly sample: {
    readonly endpoint: string;
    readonly peerUrls?: readonly string[];
    readonly clientUrls?: readonly string[];
  };
};

/** The host on which a command is run. */
export type CommandTarget = Addressable & { readonly label: string };

/** Returns undefined if only a metrics URL is known. Unlike an API endpoint, such a URL has a path. */
export function getApiEndpoint({ sample: { endpoint } }: Addressable): string | undefined {
  return endpoint === '' || /^[a-z]+:\/\/[^/]*\/./i.test(endpoint) ? undefined : endpoint;
}

/** etcdctl uses one scheme for all endpoints. A member that was reached over http can have an https URL too. */
export function listEtcdctlEndpoints(members: readonly Addressable[]): readonly string[] {
  const isSecure = (url = '') => url.startsWith('https:');
  const needsTls = members.some((member) => isSecure(getApiEndpoint(member)));
  return members.flatMap((member) => {
    const endpoint = getApiEndpoint(member);
    return (needsTls && endpoint && !isSecure(endpoint) && member.sample.clientUrls?.find(isSecure)) || endpoint || [];
  });
}

/** Marks where the user must fill in an endpoint. */
export const endpointPlaceholder = 'ENDPOINT';

/**
 * If only a member's metrics URL is known, etcdctl runs on its host with the default endpoint. With several members on
 * one host that could be the wrong member, so the returned function substitutes the placeholder.
 */
export function createEndpointResolver(members: readonly Addressable[]): <T extends Addressable>(member: T) => T {
  const hosts = members.map(({ sample }) => parseUrlHost(sample.endpoint));
  return (member) => {
    const host = parseUrlHost(member.sample.endpoint);
    const isAlone = hosts.filter((other) => other === host).length < 2;
    if (getApiEndpoint(member) !== undefined || host === undefined || isAlone) return member;
    return { ...member, sample: { ...member.sample, endpoint: endpointPlaceholder } };
  };
}

export const getClientPort = ({ sample }: MemberView): string =>
  parseUrlPort(getApiEndpoint({ sample }) ?? sample.clientUrls[0], 2379);

export const getPeerPort = ({ sample }: MemberView): string => parseUrlPort(sample.peerUrls[0], 2380);

/** The shell-quoted host of the peer URL, or else of a client URL. A member's name need not be a hostname. */
export function getPeerHost({ sample }: MemberView): string {
  const urls = [...sample.peerUrls, sample.endpoint, ...sample.clientUrls];
  // A member that is reached only through Kubernetes has no URL, but the name of its node.
  const isNode = sample.tunnelError !== undefined || sample.metrics?.relay?.pod !== undefined;
  const [host = (isNode && sample.name) || 'HOST'] = urls.flatMap((url) => parseUrlHost(url) ?? []);
  return quoteShellArg(host);
}

/** Tests whether large packets reach a member's host. A tunnel with a small MTU lets only heartbeats through. */
export function buildMtuPingStep(from: Parameters<typeof onHost>[0], member: MemberView): CommandStep {
  const command = `ping -c 3 -M do -s 1400 ${getPeerHost(member)}`;
  return onHost(from, command, 'if this fails but -s 1000 works, the MTU is too large');
}

/** Skips loopback addresses, which would lead to whichever node talosctl is configured for. */
export function buildTalosctl({ sample }: CommandTarget, args: string): string {
  const hosts = [sample.endpoint, ...(sample.peerUrls ?? [])].map(parseUrlHost);
  const host = hosts.find((candidate) => candidate !== undefined && !isLoopback(candidate)) ?? 'NODE';
  return `talosctl -n ${quoteShellArg(host)} ${args}`;
}
