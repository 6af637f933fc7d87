import { isDeepStrictEqual } from 'node:util';
import { memo, type ReactElement } from 'react';
import { width } from '../../text/width.ts';
import type { Frame } from '../frame.ts';
import { speedText } from '../header/freshness.ts';
import type { Area, Line, Span, Tone } from '../pane.ts';
import { breachDiagnostic } from '../reduce/diagnostics.ts';
import { type Overlay, type Prompt, promptOf } from '../state.ts';
import { Lines } from '../widgets/lines.tsx';
import { cell, foreign, row, span, widthOf } from '../widgets/row.ts';

type FooterProps = {
  readonly area: Area;
  readonly prompt?: Prompt;
  readonly message?: { readonly text: string; readonly tone: Tone };
  readonly keys: readonly Mention[];
};

/** A key and its label. */
type Mention = readonly [keys: string, label: string];

/** The last line: a prompt, a message or the keys. */
export const Footer = memo(function Footer(props: FooterProps): ReactElement {
  return <Lines area={props.area} lines={[footerLine(props)]} />;
}, isDeepStrictEqual);

export function selectFooter(frame: Frame): FooterProps {
  const { state, look, columns, host } = frame;
  const area = { columns, rows: 1, look };
  const { actionRun, message } = state;
  const prompt = promptOf(state);
  if (prompt) return { area, prompt, keys: [] };
  if (message) return { area, message, keys: [] };
  if (actionRun?.running && actionRun.progress !== undefined && state.overlay.kind === 'none')
    return {
      area,
      message: { text: `${actionRun.id}: ${actionRun.progress}`, tone: 'accent' },
      keys: [['X', 'shows it']],
    };
  if (host.problem !== undefined && frame.view)
    return { area, message: { text: host.problem, tone: 'warning' }, keys: [['?', 'help']] };
  return { area, keys: listKeys(frame) };
}

export function footerLine({ area, prompt, message, keys }: FooterProps): Line {
  const { columns, look } = area;
  if (prompt) return promptLine(prompt, area);
  const spans = keySpans(keys, columns);
  if (message === undefined) return row(columns, spans);
  const tail = spans.length > 0 ? [span('  '), ...spans] : [];
  return row(columns, [cell(foreign(message.text, look), columns - widthOf(tail), message.tone), ...tail]);
}

/** Returns the keys that are useful now, in the order in which they get room. */
function listKeys({ state, host, diagnosis, view }: Frame): readonly Mention[] {
  const { overlay, paused, selected, focus, filter } = state;
  if (overlay.kind !== 'none') {
    // Every letter is part of the answer there.
    if (overlay.kind === 'actionRun' && state.actionRun?.question !== undefined) return typing;
    const own = overlay.kind === 'diagnostic' && overlay.question !== undefined ? agreeing : overlayKeys[overlay.kind];
    return [...own.slice(0, 1), quit, ...own.slice(1)];
  }
  if (view === undefined) return [['?', 'help'], quit];
  const available = host.diagnostics.map(({ id }) => id);
  const diagnostic = breachDiagnostic(state, view, available)?.id;
  const showsSteps = focus === 'advice' || (focus === 'members' && diagnosis.badge.level !== 'ok' && !selected);
  const opens = showsSteps ? 'all steps' : diagnostic ? `diagnose ${diagnostic}` : 'details';
  const resume = host.mode === 'replay' ? 'resume' : 'back to live';
  const undo = state.zoomed ? 'back' : filter !== '' ? 'clear filter' : paused === undefined ? undefined : resume;
  const when = (condition: boolean, ...keys: readonly Mention[]) => (condition ? keys : []);
  return [
    ['?', 'help'],
    quit,
    ...when(undo !== undefined, ['Esc', undo ?? '']),
    ...when(paused !== undefined, ['[ ]', 'step'], ['b', 'jump']),
    ...when(focus === 'writers', ['Enter', 'keys'], ['s', 'sort']),
    ['D', 'diagnose'],
    ...when(host.whyNoActions === undefined, ['X', 'act']),
    ...when(focus !== 'writers', ['Enter', opens]),
    ['l', 'events'],
    ...when(paused === undefined, ['Space', 'pause'], ['[ ]', 'rewind']),
    ['W', 'writers'],
    ...when(host.mode === 'live', ['m', 'mark']),
    [
      '+ -',
      host.mode === 'replay' ? `speed x${speedText(host.replay?.speed ?? 1)}` : `every ${host.intervalSeconds} s`,
    ],
    ['Tab', 'pane'],
    ['y', 'copy'],
  ];
}

const quit: Mention = ['q', 'quit'];

const scrolling: readonly Mention[] = [
  ['Esc', 'back'],
  ['Up Down', 'scroll'],
  ['g G', 'top, bottom'],
];

const agreeing: readonly Mention[] = [
  ['Enter', 'run'],
  ['Esc', 'back'],
];

const typing: readonly Mention[] = [
  ['Enter', 'run'],
  ['Esc', 'cancel'],
];

/** The keys of a list. The last one acts on the selected row. */
function choosing(...last: Mention): readonly Mention[] {
  return [['Esc', 'back'], ['Up Down', 'choose'], last];
}

const overlayKeys: Readonly<Record<Exclude<Overlay['kind'], 'none'>, readonly Mention[]>> = {
  help: scrolling,
  detail: scrolling,
  advice: [...scrolling, ['y', 'copy']],
  log: [
    ['Esc', 'back'],
    ['Enter', 'open, close'],
    ['b', 'jump'],
    ['/', 'filter'],
    ['y', 'copy'],
  ],
  metrics: [
    ['Esc', 'back'],
    ['Enter', 'series'],
    ['/', 'filter'],
    ['y', 'copy for config'],
  ],
  writer: scrolling,
  columns: choosing('Space', 'on, off, by width'),
  diagnostics: [...choosing('Enter', 'run'), ['a-z', 'run by letter']],
  diagnostic: scrolling,
  actions: choosing('Enter', 'show plan'),
  actionRun: scrolling,
  view: [['Esc', 'back'], ['y', 'copy these lines'], ...scrolling.slice(1)],
  prompt: [],
};

function keySpans(mentions: readonly Mention[], columns: number): Span[] {
  const spans: Span[] = [];
  let left = columns;
  for (const [keys, label] of mentions) {
    const before = spans.length === 0 ? '' : '   ';
    const taken = width(before) + width(keys) + 1 + width(label);
    if (taken > left) break;
    left -= taken;
    spans.push(span(before), span(keys, 'key'), span(` ${label}`, 'dim'));
  }
  return spans;
}

const asks: Readonly<Record<Prompt['ask'], string>> = {
  mark: 'mark name (optional): ',
  filter: 'filter: ',
  family: 'filter by name or help: ',
  jump: 'jump to (14:01, -5m): ',
  interval: 'interval in seconds: ',
};

/** Keeps the end of the input visible. `_` is the cursor. */
function promptLine({ ask, text }: Prompt, { look, columns }: Area): Line {
  const question = asks[ask];
  const keys = '  Enter ok  Esc cancel';
  const said = columns >= question.length + keys.length + 20 ? keys : '';
  const typed = [...foreign(text, look)];
  const room = columns - question.length - 1 - said.length;
  while (typed.length > 0 && width(typed.join('')) > room) typed.shift();
  const shown = typed.join('');
  return row(columns, [
    span(question, 'bold'),
    span(shown),
    span('_', 'accent'),
    span(' '.repeat(Math.max(0, room - width(shown)))),
    span(said, 'dim'),
  ]);
}
