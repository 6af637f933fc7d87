import { hasPrivatePort } from '../../sample/access.ts';
import { advertisesLoopback, isLoopbackUrl } from '../../sample/client-urls.ts';
import type { MemberView } from '../../view/view.ts';

/** Finds members whose client URLs are all loopback, and so lead clients to the wrong host or member. */
export function findMisadvertisedMembers(members: readonly MemberView[]): readonly MemberView[] {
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
export type SharedAddress = { readonly address: string; readonly members: readonly MemberView[] };

export function findSharedAddress(members: readonly MemberView[]): SharedAddress | undefined {
  const responding = members.filter(({ sample }) => sample.status !== undefined);
  const [address, backends] =
    [...Map.groupBy(responding, ({ sample }) => sample.endpoint)].find(([, group]) => group.length > 1) ?? [];
  return address === undefined || backends === undefined ? undefined : { address, members: backends };
}
