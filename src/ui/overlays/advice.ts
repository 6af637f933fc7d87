import { type Cause, isExplained } from '../../model/view/cause.ts';
import type { Finding } from '../../model/view/finding.ts';
import type { Line, PaneContext, Tone } from '../pane.ts';
import { foreign, row, signOfSeverity, signSpan, span, textLines } from '../widgets/row.ts';
import { type OverlayProps, page } from './overlay.ts';
import { stepLines } from './step-lines.ts';
import { unmeasured } from './unmeasured.ts';

/** All that is wrong, worst first, with all evidence and all steps; their commands need no exports. */
export function wholeAdvice(props: OverlayProps): Line[] {
  const { view, columns, state, look } = props;
  const alone = view.findings.filter((finding) => !isExplained(finding, view.causes));
  const lines = [
    ...view.causes.flatMap((cause) => causeLines(cause, props)),
    ...alone.flatMap((finding) => findingLines(finding, props)),
    ...exportsLines(props),
    ...unmeasured(view).flatMap((text) => said('', text, props, 'dim')),
  ];
  const nothing = [row(columns, [span('no problem was found in what could be measured')])];
  const title = foreign('Problems, evidence and steps', look);
  return page(title, lines.length > 0 ? lines : nothing, state.overlayScroll ?? 0, props);
}

/** How to get the exports for the short commands, which only the screen under this page has. */
function exportsLines({ view, columns, look }: PaneContext): Line[] {
  const exports = view.causes.find((cause) => cause.exports !== undefined)?.exports;
  if (exports === undefined) return [];
  const where = 'run once per shell, before the short commands on the main screen';
  return [...stepLines('', { where, command: exports }, look, columns), row(columns, [])];
}

function causeLines(cause: Cause, props: PaneContext): Line[] {
  const { columns, look } = props;
  const doubt = cause.confidence === 'high' ? '' : ` (${cause.confidence} confidence)`;
  return [
    headLine(cause, `${cause.headline}${doubt}`, props),
    ...said('', cause.effect ?? '', props),
    ...cause.evidence.flatMap((text, at) => said(at === 0 ? 'why' : '', text, props, 'dim')),
    ...said('', cause.against ?? '', props, 'dim'),
    ...cause.next.flatMap((step, at) => stepLines(at === 0 ? 'do' : '', step, look, columns)),
    ...said("don't", cause.dont ?? '', props),
    row(columns, []),
  ];
}

function findingLines(finding: Finding, props: PaneContext): Line[] {
  const name = finding.subject === 'cluster' ? '' : `${finding.subjectName}: `;
  return [
    headLine(finding, `${name}${finding.text}`, props),
    ...(finding.remedy === '' ? [] : stepLines('do', finding.remedy, props.look, props.columns)),
    ...said('by', finding.source, props, 'dim'),
    row(props.columns, []),
  ];
}

function headLine({ severity }: Pick<Finding, 'severity'>, text: string, { columns, look }: PaneContext): Line {
  const tone = severity === 'info' ? 'plain' : severity;
  return row(columns, [signSpan(signOfSeverity(severity), tone, look), span(foreign(text, look), 'bold')]);
}

const said = (word: string, text: string, { columns, look }: PaneContext, tone: Tone = 'plain'): Line[] =>
  textLines(foreign(text, look), columns, tone, [span(`  ${word}`.padEnd(8), 'dim')]);
