import { hidesAlarms, refusesStatus } from './access.ts';
import type { EndpointSample, ErrorCode, MemberSample, SampleError } from './sample.ts';

/** Why etcd does not tell us something, and what we need so that it does. */
export type Refusal = { readonly why: string; readonly remedy: string };

const asRoot = 'Use a user with the root role (--user root, or a client certificate with the common name root)';

/** ★ What etcd says when it has users and refuses a call. */
const refusals: readonly (Refusal & { readonly code: ErrorCode })[] = [
  {
    code: 'password-withheld',
    why: 'authentication is required, but the password was not sent to this endpoint',
    remedy: 'Follow the advice in the error, so that etcdoc can send the credentials of --user.',
  },
  {
    code: 'user-required',
    why: 'authentication is required, but no user was given',
    remedy: `${asRoot}.`,
  },
  {
    code: 'wrong-password',
    why: 'the user or password is wrong',
    remedy: 'Correct the credentials. --user NAME prompts for the password; scripts can set ETCDCTL_PASSWORD.',
  },
  {
    code: 'permission-denied',
    why: 'Status requires the root role',
    remedy: `${asRoot}. Since 3.5.32 and 3.6.12, every user can read Status. Some earlier releases let every user list alarms: run etcdoc diagnose health.`,
  },
];

const unknownRefusal: Refusal = { why: 'etcd rejects this user', remedy: `Check the error. ${asRoot}.` };

export const refusalOf = (error: SampleError): Refusal =>
  refusals.find(({ code }) => code === error.code) ?? unknownRefusal;

/** What the members have refused us; without a member list, what the endpoints have. */
export function refusedErrors({ members, endpoints }: Asked): readonly SampleError[] {
  if (members.length === 0) return endpoints.flatMap(({ error }) => (error.kind === 'auth' ? [error] : []));
  return members.flatMap(({ sample }) => (refusesStatus(sample) && sample.statusError) || []);
}

type Asked = {
  readonly members: readonly { readonly sample: MemberSample }[];
  readonly endpoints: readonly EndpointSample[];
};

/** Why nobody knows which alarms are on, with what would help; undefined where that is known, or for another reason not. */
export function alarmsRefused({ members }: Pick<Asked, 'members'>): Refusal | undefined {
  const samples = members.map(({ sample }) => sample);
  const error = hidesAlarms(samples) ? samples.find(refusesStatus)?.statusError : undefined;
  return error && refusalOf(error);
}

/** Why, with the flag that it takes. */
export const refusedText = (why: string): string => `${why} (--user)`;

/** Why something is not known that only Status tells; undefined when it is not for our user. */
export function whyRefused(asked: Asked): string | undefined {
  const [error] = refusedErrors(asked);
  return error && refusalOf(error).why;
}
