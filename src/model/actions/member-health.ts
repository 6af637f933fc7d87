import type { StatusSample } from '../sample/sample.ts';

/** One member as it is at one moment, for the log of a run. */
export type MemberHealth = {
  readonly id: string;
  readonly label: string;
  /** `unknown`: it refuses our user, which says nothing about the member. */
  readonly health: 'healthy' | 'unhealthy' | 'unknown';
  /** Why it is not healthy. */
  readonly problem?: string | undefined;
  /** How long its read took, through the leader unless it is a learner. */
  readonly seconds?: number | undefined;
  readonly status?: StatusSample | undefined;
  /** The name of the member that it takes for the leader. */
  readonly leader?: string | undefined;
};

/** The members before the first step of a run, and after the last. */
export type MemberStates = { readonly [When in 'before' | 'after']?: readonly MemberHealth[] | undefined };
