import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { mixinRules } from '../../../../src/model/rules/mixin.ts';
import { platform9Rules } from '../../../../src/model/rules/platform9.ts';
import { evaluateScene } from '../evaluate-scene.ts';
import { findPromtoolMismatches } from './promtool.ts';
import { generateRandomScene } from './random-scene.ts';
import { scenes } from './scenes.ts';

const sets = [
  { name: 'mixin', rules: mixinRules },
  { name: 'platform9', rules: platform9Rules },
] as const;
const all = [...scenes, ...[1, 2, 3].map((seed) => generateRandomScene(seed, seed % 2 === 0 ? 60 : 30))];

describe.each(sets)('$name', ({ name, rules }) => {
  const file = join(import.meta.dirname, `${name}.yaml`);

  const plays = new Map<object, ReturnType<typeof evaluateScene>>();
  const playOnce = (scene: (typeof all)[number]) => plays.getOrInsertComputed(scene, () => evaluateScene(rules, scene));

  test.each(all)('is pending and fires as in Prometheus, step by step: $name', async (scene) => {
    expect((await findPromtoolMismatches(file, scene, playOnce(scene))).slice(0, 4000)).toBe('');
  });

  test('fires each of its alerts in at least one scenario', () => {
    const fired = new Set(
      all.flatMap((scene) =>
        playOnce(scene).flatMap((alerts) =>
          alerts
            .filter(({ state }) => state === 'firing')
            .map(({ labels }) => `${labels.alertname} ${labels.severity}`),
        ),
      ),
    );
    expect([...fired].sort()).toEqual([...new Set(rules.map(({ alert, severity }) => `${alert} ${severity}`))].sort());
  });

  test('fails the comparison when an alert is one step late', async () => {
    const scene = scenes[0];
    if (!scene) throw new Error('no scene');
    const claimed = playOnce(scene);
    const shifted = [[], ...claimed.slice(0, -1)];
    expect(await findPromtoolMismatches(file, scene, shifted)).toContain('FAILED');
  });
});
