import { refusalOf, refusedErrors } from '../../model/sample/refusal.ts';
import type { ClusterView } from '../../model/view/view.ts';
import { width } from '../../text/width.ts';
import type { Host } from '../host.ts';
import type { Line, Look } from '../pane.ts';
import { block, foreign, row, span, textLines } from '../widgets/row.ts';

/** Whom we ask, what failed in full where there is room, and what to try. */
export function askedLines(
  { endpoints, mode, problem }: Pick<Host, 'endpoints' | 'mode' | 'problem'>,
  view: ClusterView | undefined,
  look: Look,
  columns: number,
  rows: number,
  title = 'etcdoc top',
): Line[] {
  const failed = new Map(view?.endpoints.map(({ endpoint, error }) => [endpoint, foreign(error.text, look)]));
  const doing = mode === 'replay' ? 'reading the recording...' : 'connecting...';
  const asked = [...new Set([...endpoints, ...failed.keys()])];
  const refused = view && refusedErrors(view)[0];
  const state = refused === undefined ? 'all members are unreachable' : refusalOf(refused).why;
  const above: Line[] =
    title === ''
      ? [row(columns, [span(state, 'dim')])]
      : [row(columns, [span(title, 'bold'), span(`  ${view === undefined ? doing : state}`)]), row(columns, [])];
  const problems = textLines(foreign(problem, look), columns, 'critical');
  // Where it is known what the members do, the address and the certificates are right.
  const isKnown = title === '' && view?.causes.every(({ cause }) => cause !== 'no-answer');
  const hints = failed.size === 0 || isKnown ? [] : hintLines(columns, refused && refusalOf(refused).remedy);
  const room = rows - above.length - asked.length - problems.length;
  const [first = ''] = asked;
  // What went wrong, in full at least once, helps more than general advice.
  const longest = endpointLines(foreign(first, look), failed.get(first), columns).length - 1;
  const below = [...problems, ...(longest > room - hints.length ? [] : hints)];
  let spare = room + problems.length - below.length;
  const answers = asked.flatMap((endpoint) => {
    const lines = endpointLines(foreign(endpoint, look), failed.get(endpoint), columns);
    const more = lines.length - 1;
    if (more === 0) return lines;
    if (more > spare) return [endpointLine(foreign(endpoint, look), failed.get(endpoint), columns)];
    spare -= more;
    return lines;
  });
  return block([...above, ...answers, ...below], rows, columns);
}

/** An endpoint and its error: beside each other where they fit, else the error in full below. */
export function endpointLines(endpoint: string, error: string | undefined, columns: number): Line[] {
  const indent = '    ';
  if (error === undefined || width(endpoint) + width(error) + indent.length <= columns) {
    return [endpointLine(endpoint, error, columns)];
  }
  return [endpointLine(endpoint, '', columns), ...textLines(error, columns, 'warning', [span(indent)])];
}

function endpointLine(endpoint: string, error: string | undefined, columns: number): Line {
  const said = error === undefined || error === '' ? [] : [span(`  ${error}`, 'warning')];
  return row(columns, [span(error === undefined ? '  ' : '! '), span(endpoint), ...said]);
}

const usual =
  'Set the address with --endpoints, and TLS with --cacert, --cert and --key. `etcdoc discover` shows what runs on this host.';

function hintLines(columns: number, what = usual): Line[] {
  const text = `Retrying at every interval. ${what} Press q to quit.`;
  return [row(columns, []), ...textLines(text, columns, 'dim')];
}
