import { isLoopback } from '../basics/loopback.ts';
import { hostIn } from '../commands/endpoint.ts';
import type { MemberSample } from '../sample/sample.ts';
import type { MemberView } from '../view/view.ts';

type Urls = Pick<MemberSample, 'clientUrls' | 'peerUrls'>;

const isLoopbackUrl = (url: string): boolean => isLoopback(hostIn(url) ?? '');

/** Whether a member tells clients only addresses such as localhost or 0.0.0.0, while its peers find it at that of a host. */
export const advertisesLoopback = ({ clientUrls, peerUrls }: Urls): boolean =>
  clientUrls.length > 0 && clientUrls.every(isLoopbackUrl) && !peerUrls.every(isLoopbackUrl);

/** The members of a cluster of several that advertise only loopback addresses, which lead to another host or to another member. */
export function wronglyAdvertised(members: readonly MemberView[]): readonly MemberView[] {
  if (members.length < 2) return [];
  return members.filter(({ id, sample }) => {
    const isOfAnother = (url: string) => members.some((one) => one.id !== id && one.sample.clientUrls.includes(url));
    const { clientUrls } = sample;
    const isShared = clientUrls.length > 0 && clientUrls.every((url) => isLoopbackUrl(url) && isOfAnother(url));
    return isShared || advertisesLoopback(sample);
  });
}

/** An address through which several members answer, and these members. */
export type SharedAddress = { readonly address: string; readonly members: readonly MemberView[] };

export function sharedAddressOf(members: readonly MemberView[]): SharedAddress | undefined {
  const answering = members.filter(({ sample }) => sample.status !== undefined);
  const [address, behind] =
    [...Map.groupBy(answering, ({ sample }) => sample.endpoint)].find(([, all]) => all.length > 1) ?? [];
  return address === undefined || behind === undefined ? undefined : { address, members: behind };
}
