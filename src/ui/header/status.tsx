import type { ReactElement } from 'react';
import { listForms } from '../../model/core/message.ts';
import { formatSignal } from '../../model/maintenance/signal.ts';
import { measureWidth, splitSentences, wrapText } from '../../text/width.ts';
import { formatClock } from '../../util/time.ts';
import type { Frame } from '../frame.ts';
import { type Line, pickArea } from '../pane.ts';
import { Lines } from '../widgets/lines.tsx';
import { drawText, joinSpans, row, sanitize, span } from '../widgets/row.ts';
import { drawStateBadge, drawVerdict, selectVerdict } from './header.tsx';

/** For a terminal too small for the table. The first line is a complete status, and spare rows add whole sentences. */
export function Status({ frame, rows }: { readonly frame: Frame; readonly rows: number }): ReactElement {
  return <Lines area={{ ...pickArea(frame), rows }} lines={drawStatus(frame, rows)} />;
}

function drawStatus(frame: Frame, rows: number): Line[] {
  const { view, diagnosis, display, columns } = frame;
  if (!view) return [row(columns, [span(describeWait(frame))])];
  const { goOn, headline, effect, others } = diagnosis;
  const verdict = { ...selectVerdict(frame.context, frame.facts), badge: drawStateBadge(diagnosis, 0) };
  const instructions = goOn ? listForms(goOn).map((text) => `${formatSignal(goOn)}: ${text}`) : [];
  // YES alone would not say what is safe.
  const fallback = goOn && goOn.word !== 'GO' ? formatSignal(goOn) : verdict.fallback;
  const isPlanned = goOn && diagnosis.badge.level === 'ok';
  const lines = [
    drawVerdict(isPlanned ? { ...verdict, headlines: instructions, short: undefined, fallback } : verdict, frame),
  ];
  const first = joinSpans(lines.flat());
  const isShown = (text: string) => first.includes(sanitize(text, display).slice(0, -1));
  const texts = [headline, ...instructions.slice(0, 1)].filter((text) => !isShown(text));
  for (const text of [...texts, effect, ...others.map((other) => other.headline)])
    for (const line of wrapSentences(sanitize(text, display), columns, rows - lines.length))
      lines.push(row(columns, [span(line)]));
  return lines;
}

/** Returns as many whole sentences as fit, because truncating a sentence can change its meaning. */
function wrapSentences(text: string, columns: number, rows: number): string[] {
  for (const sentences = splitSentences(text); sentences.length > 0; sentences.pop()) {
    const lines = wrapText(sentences.join(''), columns);
    if (lines.length <= rows && lines.every((line) => measureWidth(line) <= columns)) return lines;
  }
  return [];
}

type ConnectingProps = { readonly frame: Frame; readonly maxRows: number };

/** The screen before the first sample, and while a replay seeks to `--at`. */
export function Connecting({ frame, maxRows }: ConnectingProps): ReactElement {
  const { host, display, columns } = frame;
  const lines = [
    row(columns, [span('etcdoc top', 'bold'), span(`  ${describeWait(frame)}`)]),
    row(columns, []),
    ...host.endpoints.map((endpoint) => row(columns, [span(`  ${sanitize(endpoint, display)}`)])),
    ...drawText(sanitize(host.problem, display), columns, 'critical'),
  ];
  return <Lines area={{ columns, rows: Math.min(maxRows, lines.length), display }} lines={lines} />;
}

function describeWait({ host: { mode, replay, monitor } }: Frame): string {
  if (mode === 'live') return 'connecting...';
  const [at, target] = [monitor.latest?.at, replay?.seek?.targetAt];
  if (at === undefined || target === undefined) return 'reading the recording...';
  return `seeking to ${formatClock(target)}, now at ${formatClock(at)}`;
}
