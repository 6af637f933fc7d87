import type { ReactElement } from 'react';
import { clockTime } from '../../model/basics/clock.ts';
import type { Frame } from '../frame.ts';
import { Lines } from '../widgets/lines.tsx';
import { foreign, row, span, textLines } from '../widgets/row.ts';

type ConnectingProps = { readonly frame: Frame; readonly maxRows: number };

/** The screen before the first sample, and while a replay seeks to `--at`. */
export function Connecting({ frame, maxRows }: ConnectingProps): ReactElement {
  const { host, look, columns } = frame;
  const lines = [
    row(columns, [span('etcdoc top', 'bold'), span(`  ${describeWait(frame)}`)]),
    row(columns, []),
    ...host.endpoints.map((endpoint) => row(columns, [span(`  ${foreign(endpoint, look)}`)])),
    ...textLines(foreign(host.problem, look), columns, 'critical'),
  ];
  return <Lines area={{ columns, rows: Math.min(maxRows, lines.length), look }} lines={lines} />;
}

export function describeWait({ host: { mode, replay, monitor } }: Frame): string {
  if (mode === 'live') return 'connecting...';
  const [at, target] = [monitor.latest?.at, replay?.seek?.target];
  if (at === undefined || target === undefined) return 'reading the recording...';
  return `seeking to ${clockTime(target)}, now at ${clockTime(at)}`;
}
