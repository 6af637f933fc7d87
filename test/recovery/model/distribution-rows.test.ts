import { expect, test } from 'vitest';
import { formatGuideText } from '../../../src/recovery/report/rescue-guide.ts';
import { planEveryStage } from './distribution-stages.ts';
import { getNextStage } from './evidence.ts';

test.each(['rke2', 'k3s'] as const)('every stage on %s fits 23 rows of 80 columns', (distribution) => {
  const guides = Object.entries(planEveryStage(distribution));
  expect(new Set(guides.map(([, guide]) => getNextStage(guide)))).toEqual(
    new Set(['snapshot', 'fence', 'copy', 'install', 'start', 'put-back', 'remove', 'join']),
  );
  for (const [name, guide] of guides) {
    const text = formatGuideText(guide).trimEnd();
    const rows = text.split('\n').reduce((sum, line) => sum + Math.max(1, Math.ceil(line.length / 80)), 0);
    expect.soft(rows, `${name}\n${text}`).toBeLessThanOrEqual(23);
  }
});
