import type { Step } from './step.ts';

/** The result of a safety check. Only `passed` lets a step run: a guard that could not check has not passed. */
export type GuardResult = { readonly kind: 'passed' } | GuardFailure;

export type GuardFailure = {
  readonly kind: 'blocked' | 'not-checked';
  readonly reason: string;
  readonly advice?: Step | undefined;
};

export const passed: GuardResult = { kind: 'passed' };
export const blocked = (reason: string, advice?: Step): GuardFailure => ({ kind: 'blocked', reason, advice });
export const notChecked = (reason: string, advice?: Step): GuardFailure => ({ kind: 'not-checked', reason, advice });
