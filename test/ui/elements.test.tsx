import { Box, type DOMElement, renderToString } from 'ink';
import { type PropsWithChildren, useLayoutEffect, useRef } from 'react';
import { expect, test } from 'vitest';
import { FrameView } from '../../src/ui/app.tsx';
import { frameOf } from '../../src/ui/frame.ts';
import { initialState } from '../../src/ui/state.ts';
import { hostOf } from './host.ts';
import { scenarios } from './scenarios.ts';
import { monitorOf } from './shown-monitor.ts';

/** Each element is laid out and measured with every sample. One for each cell of the table would be more than a hundred. */
const most = 30;

let count = 0;

function countOf(node: DOMElement): number {
  return node.childNodes.reduce((sum, child) => sum + (child.nodeName === '#text' ? 0 : countOf(child)), 1);
}

function Counted({ children }: PropsWithChildren) {
  const box = useRef<DOMElement>(null);
  useLayoutEffect(() => {
    if (box.current) count = countOf(box.current);
  });
  return <Box ref={box}>{children}</Box>;
}

test.each([
  [120, 40],
  [200, 50],
] as const)('a screen of %i x %i has few elements', (columns, rows) => {
  const view = scenarios['healthy-5'];
  if (view === undefined) throw new Error('no such scenario');
  const frame = frameOf(hostOf(monitorOf([view])).host, initialState, { glyphs: 'block', colors: '16' }, columns, rows);
  const drawn = renderToString(
    <Counted>
      <FrameView frame={frame} />
    </Counted>,
    { columns },
  );
  expect(drawn.split('\n')).toHaveLength(rows);
  expect(count).toBeGreaterThan(10);
  expect(count).toBeLessThan(most);
});
