import { Box, Transform } from 'ink';
import type { ReactElement } from 'react';
import type { Area, Line } from '../pane.ts';
import { paintLine } from '../theme.ts';
import { block } from './row.ts';

type LinesProps = { readonly area: Area; readonly lines: readonly Line[] };

/** React skips an element that is the same in every frame. */
export const blankLine: ReactElement = <Box height={1} />;

/**
 * Fills an area with lines. Ink lays out a blank block of that size, and the lines replace it on output. This spares
 * Ink from parsing and measuring text that is already sized and sanitized.
 */
export function Lines({ area: { rows, columns, display }, lines }: LinesProps): ReactElement | undefined {
  if (rows <= 0) return undefined;
  const painted = block(lines, rows, columns).map((line) => paintLine(line, display));
  // Ink scans this text in every frame, so only its first line has the full width.
  const blank = ' '.repeat(columns) + '\n '.repeat(rows - 1);
  return (
    <Transform transform={(_, row) => painted[row] ?? ''} accessibilityLabel={painted.join('\n')}>
      {blank}
    </Transform>
  );
}
