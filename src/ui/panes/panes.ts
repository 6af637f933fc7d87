import { chartOf } from '../charts/charts.ts';
import { adviceLines } from '../header/advice.ts';
import { memberLines } from '../members/rows.ts';
import type { Pane } from '../pane.ts';
import type { PaneId } from '../state.ts';
import { eventsLines } from './events.ts';
import { leaderLines } from './leaders.ts';
import { mayLines } from './may.ts';
import { writersLines } from './writers.ts';

/** ★ The panes, in the order of their digits and of Tab. */
export const panes: readonly Pane[] = [
  { id: 'advice', digit: '1', title: 'advice', lines: adviceLines },
  { id: 'members', digit: '2', title: 'members', lines: memberLines },
  chartPane('chart', '3', 'main chart', 0),
  chartPane('chart-2', '4', 'second chart', 1),
  chartPane('chart-3', '5', 'third chart', 2),
  chartPane('chart-4', '6', 'fourth chart', 3),
  { id: 'events', digit: '7', title: 'events', lines: eventsLines },
  { id: 'may', digit: '8', title: 'maintenance', lines: mayLines },
  { id: 'leaders', digit: '9', title: 'leaders', lines: leaderLines },
  { id: 'writers', digit: '0', title: 'writers', lines: writersLines },
];

/** A place for a chart: `place` counts from the big one, which follows the trouble. */
function chartPane(id: PaneId, digit: string, title: string, place: number): Pane {
  return {
    id,
    digit,
    title,
    lines: (props) => {
      const chart = props.charts[place];
      return chart === undefined ? [] : chartOf(props.view, chart).draw({ ...props, namesMarks: place === 0 });
    },
  };
}
