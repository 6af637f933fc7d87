import { formatBytes, formatRatio, joinNames } from '../../model/basics/format.ts';
import { hasNoQuota } from '../../model/basics/reading.ts';
import { planDefrag } from '../../model/maintenance/defrag-plan.ts';
import { whoMayGo } from '../../model/maintenance/who-may-go.ts';
import type { Diagnosis } from '../../model/summary/diagnosis.ts';
import type { ClusterView, MemberView } from '../../model/view/view.ts';
import { wrapText } from '../../text/width.ts';
import type { Line, PaneProps } from '../pane.ts';
import type { UiState } from '../state.ts';
import { foreign, row, type Sign, signSpan, span } from '../widgets/row.ts';

type Item = { readonly sign: Sign; readonly what: string; readonly text: string; readonly isDue?: boolean };

const label = 10;
/** From here on each item has one line and the list no title. */
const wide = 60;

/** What one may do now while all is well: take a member down, let the database grow, defragment. */
export function mayLines({
  view,
  diagnosis,
  state,
  columns,
  look,
  rows,
}: Pick<PaneProps, 'view' | 'diagnosis' | 'state' | 'columns' | 'look' | 'rows'>): Line[] {
  const items = itemsOf(view, diagnosis, state.focus === 'may');
  const lines = items.flatMap(({ sign, what, text }) => {
    const said = wrapText(foreign(text, look), columns - 2 - label);
    const shown = columns >= wide ? [said.join(' ')] : said;
    return shown.map((words, index) =>
      row(columns, [
        ...(index === 0 ? [signSpan(sign, sign === 'well' ? 'ok' : 'dim', look)] : [span('  ')]),
        span((index === 0 ? what : '').padEnd(label), 'dim'),
        span(words),
      ]),
    );
  });
  if (columns >= wide || lines.length === 0) return lines.slice(0, rows);
  return [row(columns, [span('maintenance', 'dim')]), ...lines].slice(0, rows);
}

/** How many lines that takes; none while something is wrong: then what not to do stands above. */
export function mayRows(view: ClusterView, diagnosis: Diagnosis, state: UiState, columns: number): number {
  if (diagnosis.badge.level !== 'ok' || view.members.length === 0) return 0;
  return mayLines({ view, diagnosis, state, columns, look: { glyphs: 'ascii', colors: 'none' }, rows: 12 }).length;
}

/** Line 2 of the screen says who may go down, unless it has a note; the others speak when there is something to do. Asked for, all do. */
function itemsOf(view: ClusterView, { notes, goOn }: Diagnosis, isAskedFor: boolean): Item[] {
  const drain: Item = { sign: 'none', what: 'drain', text: whoMayGo(view).text, isDue: notes.length > 0 && !goOn };
  return [drain, spaceItem(view), defragItem(view)].flatMap((item) =>
    item && (item.isDue || isAskedFor) ? [item] : [],
  );
}

function spaceItem({ members }: ClusterView): Item | undefined {
  const fullest = fullestOf(members);
  const used = fullest?.readings.quotaUsedRatio.value;
  if (fullest === undefined) return undefined;
  const { quotaBytes, dbSizeBytes, dbGrowthBytesPerSecond } = fullest.readings;
  const growth = (dbGrowthBytesPerSecond.value ?? 0) * 3600;
  const grows = growth >= 1024 ? `, growing ${formatBytes(growth)}/h` : '';
  if (hasNoQuota(quotaBytes) && dbSizeBytes.value !== undefined)
    return { sign: 'well', what: 'quota', text: `${formatBytes(dbSizeBytes.value)} used, no quota is set${grows}` };
  if (used === undefined) return undefined;
  const quota = quotaBytes.value;
  const of = quota === undefined ? 'the quota' : formatBytes(quota);
  return { sign: 'well', what: 'quota', text: `${formatRatio(used)} of ${of} used${grows}`, isDue: used >= 0.5 };
}

function defragItem(view: ClusterView): Item | undefined {
  const { steps } = planDefrag(view);
  const names = steps.map(({ label: name }) => name);
  const returned = steps.reduce((sum, { returnsBytes }) => sum + returnsBytes, 0);
  if (steps.length > 0)
    return {
      sign: 'well',
      what: 'defrag',
      text: `${joinNames(names)}: would free ${formatBytes(returned)}`,
      isDue: true,
    };
  const shares = view.members.flatMap(({ readings }) => readings.dbInUseRatio.value ?? []);
  const share = shares.length === 0 ? undefined : Math.min(...shares);
  if (share === undefined) return undefined;
  return { sign: 'none', what: 'defrag', text: `not needed: ${formatRatio(share)} of the file is in use` };
}

function fullestOf(members: readonly MemberView[]): MemberView | undefined {
  const used = ({ readings }: MemberView) => readings.quotaUsedRatio.value ?? -1;
  return members.toSorted((a, b) => used(b) - used(a))[0];
}
