import { plural } from '../model/basics/format.ts';
import { paragraph } from './paragraph.ts';

/** Which program made a report, on which host, from which endpoints: a report that is sent to others needs it. */
export type ReportOrigin = {
  /** Version of the program. */
  readonly etcdoc: string;
  /** Name of the machine it ran on. */
  readonly host: string;
  /** Endpoints and metrics URLs asked, or the recording. */
  readonly asked: readonly string[];
  readonly recorded: boolean;
  /** Where the endpoints come from when no person gave them. */
  readonly origin?: string | undefined;
  /** Samples behind the view. */
  readonly samples: number;
  /** The rule set that judged. */
  readonly rules: string;
};

/** The same for people: the last line of a report. */
export function originText(from: ReportOrigin, { windowSeconds }: { readonly windowSeconds: number }): string {
  const what = `${from.recorded ? 'recording' : 'asked'} ${from.asked.join(', ')}`;
  const origin = from.origin === undefined ? '' : ` (${from.origin})`;
  const samples = plural(from.samples, '# sample');
  const rules = from.rules === 'etcdoc' ? '' : `, rules ${from.rules}`;
  return paragraph(
    `etcdoc ${from.etcdoc} on ${from.host}: ${what}${origin}, ${samples}, window ${windowSeconds} s${rules}`,
  );
}
