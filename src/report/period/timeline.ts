import type { NodeSteps } from '../../model/history/node-steps.ts';
import type { Column } from '../../model/summary/period/columns.ts';
import { memberStates, seriesKey } from '../../model/summary/period/member-period.ts';
import { type Period, writesKey } from '../../model/summary/period/period.ts';
import { shortNames } from '../../model/view/short-names.ts';
import { barOf, figureOf, legendOf, plot } from './figure.ts';
import { labelsOf, marksOf } from './marks.ts';
import { html, type Markup } from './markup.ts';

/** The looks of a bar and their words, in the order in which they are drawn: what is short and bad stays visible. */
const looks = {
  answers: 'answers',
  leads: 'leads',
  cordon: 'cordoned',
  planned: 'planned downtime',
  away: 'away',
  work: 'writes work',
  fail: 'writes fail',
  gap: 'not recorded',
} as const;

type Look = keyof typeof looks;
type Run = { readonly look: Look; readonly at: number; endedAt: number };

const laneHeight = 24;

const hatching = html`<defs><pattern id="gap" width="5" height="5" patternUnits="userSpaceOnUse" patternTransform="rotate(45)"><path d="M1 0v5" stroke="#aab3bd"/></pattern></defs>`;

/** One bar for each member and one for the writes, over the whole period. What is not known stays empty. */
export function timelineOf(period: Period): Markup {
  const short = shortNames(period.members.map(({ label }) => label));
  const lanes = [
    ...period.members.map(({ id, label }) => ({ label: short.get(label), runs: memberRuns(period, id) })),
    { label: 'writes', runs: runsOf(period, ({ values }) => (['work', 'fail'] as const)[values.get(writesKey) ?? -1]) },
  ];
  const labels = labelsOf(marksOf(period));
  const [top, bottom] = [labels.height, labels.height + lanes.length * laneHeight];
  const used = (Object.keys(looks) as Look[]).filter((look) =>
    look === 'gap' ? period.gaps.count > 0 : lanes.some(({ runs }) => runs.some((run) => run.look === look)),
  );
  const drawn = lanes.map(({ label, runs }, lane) => {
    const y = top + lane * laneHeight;
    const bars = runs
      .toSorted((a, b) => used.indexOf(a.look) - used.indexOf(b.look))
      .map((run) => (run.look === 'cordon' ? barOf(period, run, y + 16, 4) : barOf(period, run, y + 2, 14)));
    return html`<text class="name" x="${plot.left - 8}" y="${y + 13}" text-anchor="end">${label}</text>${bars}`;
  });
  const legend = used.map((look) =>
    legendOf(html`<rect class="${look}" x="7" y="1" width="16" height="${look === 'cordon' ? 4 : 8}"/>`, looks[look]),
  );
  return figureOf(period, {
    title: 'Members',
    legend,
    top,
    bottom,
    drawing: [hatching, ...labels.draw(bottom), ...drawn],
  });
}

/** The time in which a node was cordoned. */
export const cordonOf = ({ to }: Period, { seenAt, uncordonedAt }: NodeSteps): Run => ({
  look: 'cordon',
  at: seenAt,
  endedAt: uncordonedAt ?? to,
});

function memberRuns(period: Period, id: string): Run[] {
  const steps = period.nodeSteps.filter(({ memberId }) => memberId === id);
  const runs = runsOf(period, ({ at, lastAt, values }) => {
    const state = values.get(seriesKey(id, 'state'));
    if (state === undefined) return undefined;
    if (state !== memberStates.away) return state === memberStates.leads ? 'leads' : 'answers';
    const isPlanned = steps.some(
      ({ unplanned, downAt, backAt = at }) => !unplanned && downAt !== undefined && downAt <= lastAt && at <= backAt,
    );
    return isPlanned ? 'planned' : 'away';
  });
  return [...runs, ...steps.map((one) => cordonOf(period, one))];
}

/** The columns in a row that look the same, each as one bar. */
function runsOf({ columns }: Period, lookOf: (column: Column) => Look | undefined): Run[] {
  const runs: Run[] = [];
  for (const [index, column] of columns.entries()) {
    const [look, next, last] = [lookOf(column), columns[index + 1], runs.at(-1)];
    const endedAt = next && !next.followsGap ? next.at : column.lastAt;
    if (last && last.look === look && last.endedAt === column.at) last.endedAt = endedAt;
    else if (look) runs.push({ look, at: column.at, endedAt });
  }
  return runs;
}
