import type { UnknownValue } from '../../model/core/reading.ts';
import { compareSeverity } from '../../model/core/severity.ts';
import { metricIds, metricRegistry } from '../../model/metrics/registry.ts';
import { describeCheckHelp, type Problem, toProblem } from '../../model/summary/problems.ts';
import type { ClusterView } from '../../model/view/view.ts';
import { joinLabelsWithCommas } from '../../util/format.ts';
import { backKey, copyKey, scrollKeys } from '../keys/key.ts';
import type { Line, PaneContext, Tone } from '../pane.ts';
import type { OverlayProps, OverlayRecord } from '../records.ts';
import type { NoFields } from '../state.ts';
import { formatElapsed, formatMissing } from '../widgets/format.ts';
import { drawMarker, severityToMarker } from '../widgets/markers.ts';
import { drawText, row, sanitize, span } from '../widgets/row.ts';
import { drawSteps } from '../widgets/steps.ts';
import { backToPanes, drawPage } from './page.ts';

declare module '../state.ts' {
  interface OverlayStates {
    advice: NoFields;
  }
}

export const adviceOverlay: OverlayRecord<'advice'> = {
  opener: undefined,
  draw: drawFullAdvice,
  keys: () => [backKey, ...scrollKeys, copyKey],
  back: backToPanes,
};

/** Draws every problem, worst first, with all evidence and steps. The commands here need no exported variables. */
function drawFullAdvice(props: OverlayProps): Line[] {
  const { view, diagnosis, columns, state, display } = props;
  const unexplained = view.findings.filter(
    (finding) =>
      !view.causes.some(
        ({ explains, severity }) => explains.includes(finding) && compareSeverity(severity, finding.severity) <= 0,
      ),
  );
  const problems = [...view.causes, ...unexplained].map((source) => toProblem(source, view));
  const lines = [
    // A state without a problem, such as a partial view, has steps of its own.
    ...(diagnosis.source === undefined ? drawSteps(diagnosis.do, formatLabel('do'), props) : []),
    ...problems.flatMap((problem) => drawProblem(problem, props)),
    ...drawExports(props),
    ...describeUnmeasured(view).flatMap((text) => drawItem('', text, props, 'dim')),
  ];
  const placeholder = [row(columns, [span('no problem was found in what could be measured')])];
  const title = sanitize('Problems, evidence and steps', display);
  return drawPage(title, lines.length > 0 ? lines : placeholder, state.overlayScroll ?? 0, props);
}

/** Draws the command that exports the variables for the main screen's short commands. */
function drawExports({ view, columns, display }: PaneContext): Line[] {
  const exports = view.causes.find((cause) => cause.exports !== undefined)?.exports;
  if (exports === undefined) return [];
  const where = 'run once per shell, before the short commands on the main screen';
  return [...drawSteps([{ where, command: exports }], formatLabel(''), { columns, display }), row(columns, [])];
}

function drawProblem(problem: Problem, props: PaneContext): Line[] {
  const { columns, display } = props;
  const { severity, headline, certainty = 'high', effect = '', evidence, next, dont = '', basis = '' } = problem;
  const marker = drawMarker(severityToMarker(severity), severity === 'info' ? 'plain' : severity, display);
  const heading = certainty === 'high' ? headline : `${headline} (${certainty} confidence)`;
  const { source } = problem;
  const finding = 'cause' in source ? source.explains[0] : source;
  return [
    ...drawText(sanitize(heading, display), columns, 'bold', [marker]),
    ...drawItem('', effect, props),
    ...evidence.flatMap((text, index) => drawItem(index === 0 ? 'why' : '', text, props, 'dim')),
    ...drawSteps(next, formatLabel('do'), props),
    ...drawItem("don't", dont, props),
    ...drawItem('by', basis, props, 'dim'),
    ...drawItem('', finding ? describeCheckHelp(finding, props.view) : '', props, 'dim'),
    row(columns, []),
  ];
}

const drawItem = (label: string, text: string, { columns, display }: PaneContext, tone: Tone = 'plain'): Line[] =>
  drawText(sanitize(text, display), columns, tone, [span(formatLabel(label), 'dim')]);

const formatLabel = (label: string): string => `  ${label}`.padEnd(8);

/** Lists the checked metrics that members lack, one line per reason. */
function describeUnmeasured(view: ClusterView): string[] {
  const waitText = formatLongestWait(view);
  const missing = view.members.flatMap(({ label, readings }) => {
    const reasons = metricIds.flatMap((id) => {
      const { check, requiredOption, title } = metricRegistry[id];
      const { value, unknown } = readings[id];
      if (check === undefined || value !== undefined || unknown === undefined) return [];
      // Some values are absent by nature: an idle disk has no latency, and a single member has no peers.
      if (expectedReasons.has(unknown.reason)) return [];
      // Metrics that etcd exposes only when configured to are left to the report.
      if (unknown.reason === 'not-exposed' && requiredOption !== undefined) return [];
      return [{ title, reason: unknown.reason === 'collecting' ? waitText : (formatMissing(unknown) ?? 'unknown') }];
    });
    return [...Map.groupBy(reasons, ({ reason }) => reason)].map(([reason, group]) => ({
      label,
      text: `${group.map(({ title }) => title).join(', ')} (${reason})`,
    }));
  });
  return [...Map.groupBy(missing, ({ text }) => text)].map(
    ([text, group]) => `not measured on ${joinLabelsWithCommas(group)}: ${text}`,
  );
}

const expectedReasons: ReadonlySet<UnknownValue['reason']> = new Set([
  'no-observations',
  'no-peers',
  'no-quota',
  'down',
]);

/** Describes the time until every checked metric has enough history. */
function formatLongestWait({ members }: ClusterView): string {
  const waits = members.flatMap(({ readings }) =>
    metricIds.flatMap((id) => {
      const unknown = readings[id]?.unknown;
      return metricRegistry[id].check !== undefined && unknown?.reason === 'collecting' ? unknown.secondsLeft : [];
    }),
  );
  const [min, max] = [Math.min(...waits), Math.max(0, ...waits)].map(Math.ceil);
  return `needs ${min === max ? '' : 'up to '}${formatElapsed(max)} more`;
}
