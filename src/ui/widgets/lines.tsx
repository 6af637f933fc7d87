import { Box, Text } from 'ink';
import type { ReactElement } from 'react';
import type { Area, Line } from '../pane.ts';
import { paintLine } from '../theme.ts';
import { block } from './row.ts';

type LinesProps = { readonly area: Area; readonly lines: readonly Line[] };

/** React skips an element that is the same in every frame. */
export const blankLine: ReactElement = <Box height={1} />;

/** Fills an area with lines. */
export function Lines({ area: { rows, columns, display }, lines }: LinesProps): ReactElement | undefined {
  if (rows <= 0) return undefined;
  const painted = block(lines, rows, columns).map((line) => paintLine(line, display));
  return <Text wrap="truncate">{painted.join('\n')}</Text>;
}
