import { width } from '../text/width.ts';
import type { Frame } from './frame.ts';
import { speedText } from './header/freshness.ts';
import type { Line, Span } from './pane.ts';
import { breachDiagnostic } from './reduce/diagnostics.ts';
import { type Overlay, type Prompt, promptOf } from './state.ts';
import { cell, foreign, row, span, widthOf } from './widgets/row.ts';

/** The last line: what is being typed, else what there is to say, what failed around the screen, else the keys. */
export function footerLine(frame: Frame): Line {
  const { state, look, columns } = frame;
  const prompt = promptOf(state);
  if (prompt) return promptLine(prompt, frame);
  if (state.message) return row(columns, [span(foreign(state.message.text, look), state.message.tone)]);
  const { actionRun } = state;
  if (actionRun?.running && actionRun.progress !== undefined && state.overlay.kind === 'none') {
    const shows = [span('  '), span('X', 'key'), span(' shows it', 'dim')];
    const text = `${actionRun.id}: ${actionRun.progress}`;
    return row(columns, [cell(foreign(text, look), Math.max(0, columns - widthOf(shows)), 'accent'), ...shows]);
  }
  const { problem } = frame.host;
  if (problem !== undefined && frame.view) {
    const help = '  ? help';
    return row(columns, [cell(foreign(problem, look), Math.max(0, columns - help.length), 'warning'), span(help)]);
  }
  return row(columns, keySpans(mentioned(frame), columns));
}

/** A key, or keys, and the word for it. */
type Mention = readonly [keys: string, label: string];

/** The keys in the order in which they claim room: those of what lies over the screen, else the ones of this moment. */
function mentioned({ state, host, diagnosis, view }: Frame): readonly Mention[] {
  const { overlay, paused, selected, focus, filter } = state;
  if (overlay.kind !== 'none') {
    // What is typed there is part of the answer.
    if (overlay.kind === 'actionRun' && state.actionRun?.question !== undefined) return typing;
    const own = overlay.kind === 'diagnostic' && overlay.question !== undefined ? agreeing : overlayKeys[overlay.kind];
    // A key means one thing at a time.
    return [...own, ...everywhere.filter(([key]) => own.every(([keys]) => keys !== key))];
  }
  const trouble = diagnosis.badge.level !== 'ok' && selected === undefined;
  const available = host.diagnostics.map(({ id }) => id);
  const test = breachDiagnostic(state, view, available)?.id;
  const ofEvents = test === undefined ? 'log' : `test: ${test}`;
  const opens = focus === 'members' ? (trouble ? 'all steps' : 'member') : focus === 'events' ? ofEvents : 'open';
  const pace: Mention =
    host.mode === 'replay'
      ? ['+ -', `speed x${speedText(host.replay?.speed ?? 1)}`]
      : ['+ -', `every ${host.intervalSeconds} s`];
  const others: readonly Mention[] = [
    ...(host.whyNoActions === undefined ? [['X', 'act'] as const] : []),
    ...(focus === 'writers'
      ? ([
          ['ENTER', 'keys'],
          ['s', 'sort'],
        ] as const)
      : []),
    ['D', 'tests'],
    ['m', 'mark'],
    ['l', 'event log'],
    ['q', 'quit'],
    ['/', 'filter'],
    ['y', 'copy'],
    ['TAB', 'pane'],
    ['c', 'chart'],
    ['f', 'columns'],
    pace,
  ];
  if (state.zoomed) return [['?', 'help'], ['Esc', 'back'], ...others];
  const past = host.mode === 'replay' ? 'resume' : 'back to live';
  const undone = filter !== '' ? 'clear filter' : paused !== undefined ? past : undefined;
  const back: readonly Mention[] = undone === undefined ? [] : [['Esc', undone]];
  if (paused !== undefined)
    return [
      ['?', 'help'],
      ...back,
      ['[ ]', 'one sample'],
      ['{ }', 'ten'],
      ['b', 'jump to time'],
      ['ENTER', opens],
      ...others,
    ];
  return [['?', 'help'], ...back, ['SPC', 'freeze'], ['[ ]', 'back in time'], ['ENTER', opens], ...others];
}

const everywhere: readonly Mention[] = [['q', 'quit']];

const scrolling: readonly Mention[] = [
  ['Esc', 'back'],
  ['Up Down', 'scroll'],
  ['g G', 'top, bottom'],
];

const agreeing: readonly Mention[] = [
  ['ENTER', 'run'],
  ['Esc', 'back'],
];

const typing: readonly Mention[] = [
  ['ENTER', 'run'],
  ['Esc', 'cancel'],
];

/** In a list; the last key does something with the row at the cursor. */
function choosing(...last: Mention): readonly Mention[] {
  return [['Esc', 'back'], ['Up Down', 'choose'], last];
}

const overlayKeys: Readonly<Record<Exclude<Overlay['kind'], 'none'>, readonly Mention[]>> = {
  help: scrolling,
  detail: scrolling,
  advice: [...scrolling, ['y', 'copy']],
  log: [...choosing('ENTER', 'open, close'), ['b', 'jump'], ['/', 'filter'], ['y', 'copy']],
  metrics: [...choosing('ENTER', 'series'), ['/', 'filter'], ['y', 'copy for config']],
  writer: scrolling,
  columns: choosing('SPC', 'on, off, by width'),
  diagnostics: choosing('ENTER', 'run'),
  diagnostic: scrolling,
  actions: choosing('ENTER', 'show plan'),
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
    if (taken > left) continue;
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

/** The end of what is typed stays in sight; `_` is the cursor. */
function promptLine({ ask, text }: Prompt, { look, columns }: Frame): Line {
  const question = asks[ask];
  const keys = '  ENTER ok  Esc cancel';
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
