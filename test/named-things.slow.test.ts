import { readdirSync } from 'node:fs';
import { expect, test } from 'vitest';
import { readSamples } from '../src/collector/recording/read-samples.ts';
import { stepText } from '../src/model/basics/step.ts';
import { canDrain } from '../src/model/maintenance/can-drain.ts';
import { createMonitor } from '../src/model/monitor.ts';
import { causeText } from '../src/model/view/cause.ts';
import { unknownNames } from './named-things.ts';

test('every command, flag and metric that is named of a recorded incident is there', async () => {
  const texts = new Set<string>();
  const incidents = new URL('fixtures/incidents/', import.meta.url);
  for (const file of readdirSync(incidents)) {
    const monitor = createMonitor({ windowSeconds: 60 });
    for await (const sample of readSamples(new URL(file, incidents).pathname)) {
      const view = monitor.push(sample);
      for (const { text, remedy } of view.findings) texts.add(text).add(stepText(remedy));
      for (const cause of view.causes)
        for (const one of [causeText(cause), ...cause.evidence, ...cause.next.map(stepText)]) texts.add(one);
    }
    if (monitor.latest)
      for (const { first } of canDrain(monitor.latest)) for (const step of first) texts.add(stepText(step));
  }
  expect(texts.size).toBeGreaterThan(200);
  expect([...texts].flatMap((text) => unknownNames(text))).toEqual([]);
});
