import { areAlarmsHidden, isStatusDenied } from './access.ts';
import type { EndpointSample, ErrorCode, MemberSample, SampleError } from './sample.ts';

/** Why etcd denies a request, and how to get access. */
export type AuthDenial = { readonly reason: string; readonly remedy: string };

type PolledCluster = {
  readonly members: readonly { readonly sample: MemberSample }[];
  readonly endpoints: readonly EndpointSample[];
};

const useRootAdvice = 'Use a user with the root role (--user root, or a client certificate with the common name root)';

const denials: readonly (AuthDenial & { readonly code: ErrorCode })[] = [
  {
    code: 'password-withheld',
    reason: 'authentication is required, but the password was not sent to this endpoint',
    remedy: 'Follow the advice in the error, so that etcdoc can send the credentials of --user.',
  },
  {
    code: 'user-required',
    reason: 'authentication is required, but no user was given',
    remedy: `${useRootAdvice}.`,
  },
  {
    code: 'wrong-password',
    reason: 'the user or password is wrong',
    remedy: 'Correct the credentials. --user NAME prompts for the password; scripts can set ETCDCTL_PASSWORD.',
  },
  {
    code: 'permission-denied',
    reason: 'Status requires the root role',
    remedy: `${useRootAdvice}. Since 3.5.32 and 3.6.12, every user can read Status. Some earlier releases let every user list alarms: run etcdoc diagnose health.`,
  },
];

const unknownDenial: AuthDenial = { reason: 'etcd rejects this user', remedy: `Check the error. ${useRootAdvice}.` };

export const explainDenial = (error: SampleError): AuthDenial =>
  denials.find(({ code }) => code === error.code) ?? unknownDenial;

/** Returns the authentication errors of the members, or of the endpoints if there is no member list. */
export function listAuthErrors({ members, endpoints }: PolledCluster): readonly SampleError[] {
  if (members.length === 0) return endpoints.flatMap(({ error }) => (error.kind === 'auth' ? [error] : []));
  return members.flatMap(({ sample }) => (isStatusDenied(sample) && sample.statusError) || []);
}

/** Returns the denial that hides the alarms, if there is one. */
export function findAlarmDenial({ members }: Pick<PolledCluster, 'members'>): AuthDenial | undefined {
  const samples = members.map(({ sample }) => sample);
  const error = areAlarmsHidden(samples) ? samples.find(isStatusDenied)?.statusError : undefined;
  return error && explainDenial(error);
}

export const formatDenial = (reason: string): string => `${reason} (--user)`;

/** Returns why etcd denies Status to our user, or undefined if it does not. */
export function findDenialReason(cluster: PolledCluster): string | undefined {
  const [error] = listAuthErrors(cluster);
  return error && explainDenial(error).reason;
}

/** Groups endpoints for display, so that a TLS error that differs only in the address is printed once. */
export function groupTlsErrors<T extends EndpointSample>(failures: readonly T[]): readonly (readonly [T, ...T[]])[] {
  const groups = Map.groupBy(failures, ({ endpoint, error }, index) =>
    error.kind === 'tls' ? error.text.replaceAll(endpoint.replace(/^\w+:\/\//, ''), '') : index,
  );
  return [...groups.values()].flatMap(([first, ...others]) => (first ? [[first, ...others] as const] : []));
}
