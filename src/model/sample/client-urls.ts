import { isLoopback, parseUrlHost } from '../../util/address.ts';
import type { MemberSample } from './sample.ts';

type MemberUrls = Pick<MemberSample, 'clientUrls' | 'peerUrls'>;

export const privatePortText = 'it serves clients only on its own host';

export const isSocketUrl = (url: string): boolean => /^unixs?:/.test(url);

/** Whether only the member's own host can use the URL. */
export const isLoopbackUrl = (url: string): boolean => isSocketUrl(url) || isLoopback(parseUrlHost(url) ?? '');

/** Whether all client URLs are like localhost or 0.0.0.0, although a peer URL has a routable address. */
export const advertisesLoopback = ({ clientUrls, peerUrls }: MemberUrls): boolean =>
  clientUrls.length > 0 && clientUrls.every(isLoopbackUrl) && !peerUrls.every(isLoopbackUrl);

/** Loopback URLs can be intentional if all members have one. A member that has never started has no client URL. */
export const areAllOnLoopback = (members: readonly MemberUrls[]): boolean =>
  members.every((member) => member.clientUrls.length === 0 || advertisesLoopback(member));
