import type { Moment } from '../history/moment.ts';
import type { MemberSample } from '../sample/sample.ts';

/** Why a member that gives no answer is taken for one that has started and waits for its peers; undefined for any other. */
export const whyStarting = (_moment: Moment, _member: MemberSample): string | undefined => undefined;
