import { expect, test } from 'vitest';
import { formatGuideText } from '../../../../src/tools/recovery/report/rescue-guide.ts';
import { planEveryStage } from './distribution-stages.ts';
import { getNextStage } from './evidence.ts';
import { expectOneScreen } from './screen-rows.ts';

test.each(['rke2', 'k3s'] as const)(
  'every stage on %s fits one screen, unless its block is too long',
  (distribution) => {
    const guides = Object.entries(planEveryStage(distribution));
    expect(new Set(guides.map(([, guide]) => getNextStage(guide)))).toEqual(
      new Set(['snapshot', 'fence', 'copy', 'install', 'start', 'put-back', 'remove', 'join']),
    );
    for (const [, guide] of guides) expectOneScreen(formatGuideText(guide));
  },
);
