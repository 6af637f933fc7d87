import { nodeShellAdvice } from '../model/checks/network/address-unknown.ts';
import type { SampleError } from '../model/sample/sample.ts';
import { shortenViewNames } from '../model/view/short-names.ts';
import type { ClusterView } from '../model/view/view.ts';
import { cleanLines, type PrintableText, redactUrls } from '../text/clean.ts';
import { type Brief, briefLines, buildBrief } from './check/brief.ts';
import { detailsHint, formatCheckDetails, formatClusterSection } from './check/details.ts';
import type { ReportOptions, ViewFormatter } from './report-options.ts';
import { wrapParagraph } from './text-layout.ts';

/** Formats what follows the brief report. */
type EndingFormatter = (view: ClusterView, brief: Brief, options: ReportOptions) => string;

/** The brief report alone, for `--brief` in a pipe. */
export const formatBriefReport: ViewFormatter = (view, options) =>
  formatWithEnding(view, options, briefLines, () => '');

/** The brief report and how to get the rest, for a terminal. */
export const formatTerminalReport: ViewFormatter = (view, options) =>
  formatWithEnding(view, options, briefLines, () => wrapParagraph(`${detailsHint}.`));

/** Like `formatTerminalReport`, but the hint has the id of every cause and finding, which scripts can match. */
export const formatPipeReport: ViewFormatter = (view, options) => {
  const ids = new Set([...view.causes.map(({ cause }) => cause), ...view.findings.map(({ check }) => check)]);
  const hint = wrapParagraph(`${detailsHint}${ids.size === 0 ? '' : ` on [${[...ids].join('] [')}]`}.`);
  const lines = Math.min(briefLines, maxPipeLines - (hint.split('\n').length - 1));
  return formatWithEnding(view, options, lines, () => hint);
};

const maxPipeLines = 24;

/** The whole report, for `-v`. */
export const formatCheckReport: ViewFormatter = (view, options) =>
  formatWithEnding(view, options, undefined, formatCheckDetails);

/** The brief report and the IDs and URLs of the members, for `member list`. */
export const formatMemberListReport: ViewFormatter = (view, options) =>
  formatWithEnding(view, options, briefLines, formatClusterSection);

function formatWithEnding(
  fullView: ClusterView,
  options: ReportOptions,
  maxLines: number | undefined,
  formatEnding: EndingFormatter,
): PrintableText {
  const view = shortenViewNames(fullView);
  if (view.kubernetes?.problem !== undefined) return formatKubernetesProblem(view.kubernetes.problem);
  const brief = buildBrief(view, options, maxLines);
  const ending = view.isEtcdAbsent ? '' : formatEnding(view, brief, options);
  return redactUrls(cleanLines(brief.text + ending));
}

/** Nothing was measured, so the reason is the whole report. */
function formatKubernetesProblem({ kind, text }: SampleError): PrintableText {
  const isOutage = kind !== 'auth' && kind !== 'address' && kind !== 'tls';
  return redactUrls(cleanLines(wrapParagraph(`UNKNOWN: ${text}. ${isOutage ? nodeShellAdvice : ''}`.trimEnd())));
}
