import type { CommandTarget } from '../../commands/endpoint.ts';
import { localHostLabel } from '../../commands/polled-targets.ts';
import type { Optional, Step } from '../../core/step.ts';
import type { SampleError } from '../../sample/sample.ts';
import type { Cause } from '../../view/cause.ts';
import type { Finding } from '../../view/finding.ts';
import type { MemberView } from '../../view/view.ts';
import type { CauseContext } from '../cause-definition.ts';

/** What one source on this host says about an etcd that does not serve. `applyLocalEvidence` gives it to the causes. */
export type LocalEvidence = {
  /** Undefined if that etcd is in no member list. */
  readonly member: MemberView | undefined;
  /** Undefined if the source only adds facts. */
  readonly reason?: LocalReason | undefined;
  readonly facts: readonly Optional<string>[];
  readonly steps?: readonly Optional<Step>[] | undefined;
  /** Set if the reason also accounts for the symptoms of other members. */
  readonly symptoms?: readonly Finding[] | undefined;
  /** The evidence is about a restart that is over. */
  readonly isPast?: boolean | undefined;
  /** The id of the log pattern that gave the reason. */
  readonly logKind?: string | undefined;
};

/** The parts of a headline such as "cp-1 keeps exiting (3 restarts): no space left on its disk". */
export type LocalReason = {
  /** Follows the member's name. Undefined if it lacks its peers. */
  readonly state?: string | undefined;
  /** The longest one that fits is shown. */
  readonly notes?: readonly string[] | undefined;
  readonly text: string;
  readonly publicText?: Cause['publicText'];
};

/** Where to run commands. */
export const toLocalHost = (member: MemberView | undefined): CommandTarget =>
  member ?? { label: localHostLabel, sample: { endpoint: '' } };

/** A member that has never joined has no client URL, so only the endpoint from its settings shows its state. */
export const listLocalErrors = (
  { view }: CauseContext,
  member: MemberView | undefined,
): readonly (SampleError | undefined)[] =>
  member?.sample.clientUrls.length
    ? [member.sample.statusError]
    : [member?.sample.statusError, ...view.endpoints.map(({ error }) => error)];
