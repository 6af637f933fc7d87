import { placeOf } from '../../collector/etcd-files/key-place.ts';
import { getOrCreate } from '../../model/basics/get-or-create.ts';
import { type ClientErrorId, clientErrors } from '../../model/sample/client-errors.ts';
import type { LogLine } from '../server-log/line.ts';

/** Refusals that etcd's log tells of, with the same error, user and resource. */
export type LoggedRefusal = {
  readonly message: string;
  readonly user: string | undefined;
  /** What the keys belong to. */
  readonly resource: string | undefined;
  readonly count: number;
  /** Wall ms. */
  readonly last: number | undefined;
};

/** ★ The errors that etcd writes down, by its words for them there. Of reads it writes down none but a wrong token. */
const signs: readonly (readonly [sign: RegExp, error: ClientErrorId])[] = [
  [/auth: user name is empty/, 'noUser'],
  [/auth: revision in header is old/, 'outdatedToken'],
  [/auth: permission denied/, 'denied'],
  [/auth: authentication failed/, 'wrongPassword'],
  [/invalid auth token/, 'invalidToken'],
  [/lease not found/, 'leaseNotFound'],
  [/too large lease TTL/, 'longLease'],
];

const refusing = /^(?:\w+: )?(?:failed to apply request|invalid authentication|invalid auth token)/;

const fieldIn = (request: string, name: string): string | undefined =>
  new RegExp(String.raw`\b${name}:\s*\\*"([^"\\]+)`).exec(request)?.[1];

/** Names of users and keys come from outside, so their number is bounded. */
const mostGroups = 1000;

/** Sums up the refusals in a log. A token, which etcd writes beside its refusal, is not kept. */
export function createRefusalTally() {
  const groups = new Map<string, LoggedRefusal>();
  return {
    take({ at, message: said, fields }: LogLine): void {
      if (!refusing.test(said)) return;
      const [, error] = signs.find(([sign]) => sign.test(fields.error ?? said)) ?? [];
      const request = fields.request ?? said;
      // etcd itself revokes a lease that has run out, and does so twice when it is busy.
      if (error === undefined || /\blease_revoke:/.test(request)) return;
      const { message } = clientErrors[error];
      const key = fieldIn(request, 'key');
      const who = {
        user: fields.user ?? fieldIn(request, 'username'),
        resource: (key && placeOf(key).resource) || undefined,
      };
      const { user, resource } = groups.size < mostGroups ? who : { user: undefined, resource: undefined };
      const name = JSON.stringify([message, user, resource]);
      const { count, last } = getOrCreate(groups, name, () => ({ message, user, resource, count: 0, last: at }));
      groups.set(name, { message, user, resource, count: count + 1, last: at ?? last });
    },
    /** Those with most lines first. */
    groups: (): readonly LoggedRefusal[] => [...groups.values()].toSorted((a, b) => b.count - a.count),
  };
}
