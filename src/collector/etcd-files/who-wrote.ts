import type { Write } from '../wire/write.ts';
import { holdsSecret, type KeyPlace } from './key-place.ts';
import { type Authorship, authorshipOf } from './kubernetes-object.ts';

/** Who made a write, as far as it tells. */
export type Author = Omit<Authorship, 'manager'> & {
  /** The field manager of Kubernetes; for keys of others the user of etcd. */
  readonly writer?: string | undefined;
};

/**
 * Who made a write to this place; `user` is the one that etcd knows. The user of Kubernetes' keys is always the API server, which says nothing. The
 * content of a Secret is never looked into, not even for who wrote it.
 */
export function whoWrote(write: Write, { kubernetes }: KeyPlace, user: string | undefined): Author {
  if (write.kind === 'delete' || holdsSecret(write.key)) return { writer: kubernetes ? undefined : user };
  const { manager, ...rest } = authorshipOf(write.value);
  return { writer: manager ?? (kubernetes ? undefined : user), ...rest };
}

/** Managed fields have whole seconds, and the clocks of API servers differ a little. */
const staleSeconds = 5;

/**
 * Returns `whoWrote` for writes in log order. Some writes, such as scaling, leave no time in managedFields. If the newest
 * time in an object is clearly older than the writes before it, its manager made an earlier write, and the author is unknown.
 */
export function createAuthorFinder(): typeof whoWrote {
  let newestAt = 0;
  return (write, place, user) => {
    const author = whoWrote(write, place, user);
    const { changedAt } = author;
    if (!changedAt) return author;
    // One timestamp from a wrong clock must not make all later ones look stale.
    if (changedAt > newestAt && changedAt <= Date.now() / 1000 + staleSeconds) newestAt = changedAt;
    return changedAt < newestAt - staleSeconds ? { ...author, writer: undefined } : author;
  };
}
