import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { watchSamples } from '../../../lab/samples/watch-recording.ts';
import { assessDrains } from '../../../src/model/maintenance/can-drain.ts';
import { getDiagnosis } from '../../../src/model/summary/diagnosis.ts';
import { type RebootSchedule, simulateReboots } from './rolling-reboot.ts';

test('in any step order, GO and drain approval require all other voters up and uncordoned', async () => {
  const second = fc.integer({ min: 4, max: 150 });
  const course = fc.tuple(second, second, second, second).map(
    ([cordoned, down, away, length]): RebootSchedule => ({
      cordoned,
      down,
      back: down + away,
      uncordoned: cordoned + length,
    }),
  );
  let goes = 0;
  const holds = fc.property(course, course, async (b, c) => {
    for (const view of (await watchSamples(simulateReboots(300, { b, c }), 'screen')).views) {
      const may = assessDrains(view).flatMap(({ answer, label }) =>
        answer === 'yes' || answer === 'after' ? label : [],
      );
      const busy = view.members.filter(({ access, sample }) => access === 'down' || sample.node?.cordoned);
      for (const { label, access } of view.members)
        if (may.includes(label) && access !== 'down') expect(busy.filter((other) => other.label !== label)).toEqual([]);
      const { goOn } = getDiagnosis(view);
      if (goOn?.word !== 'GO') continue;
      goes += 1;
      expect(may).toContain(/\b[abc]\b/.exec(goOn.text)?.[0]);
    }
  });
  await fc.assert(holds, { numRuns: 20 });
  expect(goes).toBeGreaterThan(100);
});
