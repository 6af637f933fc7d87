import { globSync } from 'node:fs';
import { expect, test } from 'vitest';
import { takeUntilRecovery } from '../../../lab/faults/cause-tracker.ts';
import { readSamples } from '../../../src/collector/recording/read-samples.ts';
import { createMonitor, screenOptions } from '../../../src/model/monitor.ts';
import type { ClusterSample } from '../../../src/model/sample/sample.ts';
import { getDiagnosis } from '../../../src/model/summary/diagnosis.ts';
import type { CauseId } from '../../../src/model/view/cause.ts';

/** Causes that prove a running host, and for how many seconds a normal shutdown or boot can look the same. */
const graceSeconds: Partial<Record<CauseId | 'crash-loop', number>> = {
  certificate: 0,
  'peer-certificate': 0,
  partition: 0,
  'crash-loop': 0,
  defragmentation: 0,
  // Flags that differ are a standing warning until the member loses the leader.
  'timeouts-differ': 7,
  'entries-not-stored': 2,
  'snapshot-failing': 40,
  'not-catching-up': 70,
};

function diagnose(samples: readonly ClusterSample[], cordonedId?: string) {
  const monitor = createMonitor(screenOptions);
  const cordonedAt = (samples[0]?.at ?? 0) - 5000;
  return samples.map((sample) => {
    const members = sample.members.map((member) => ({
      ...member,
      node: { name: member.name, ready: true, cordoned: member.id === cordonedId, cordonedAt },
    }));
    const view = monitor.push({ ...sample, members });
    const isLooping = view.members.some(({ state }) => state.kind === 'crash-looping');
    const { badge, headline, subject } = getDiagnosis(view);
    return {
      at: view.at,
      subject,
      cause: isLooping ? ('crash-loop' as const) : view.causes.find(({ severity }) => severity !== 'info')?.cause,
      line: `${badge.label} ${headline}`,
    };
  });
}

test('a cordon does not change the diagnosis of a member that fails on a running host', async () => {
  const compared = new Set<string>();
  for (const file of globSync('test/fixtures/recordings/faults/*.ndjson.gz')) {
    const samples = await Array.fromAsync(takeUntilRecovery(readSamples(file)));
    const polled = samples.flatMap(({ members }) => members);
    const { id } =
      polled.find(({ status }) => !status?.leaderId) ?? polled.find(({ isReadOverdue }) => isReadOverdue) ?? {};
    if (id === undefined) continue;
    const [plain, cordoned] = [diagnose(samples), diagnose(samples, id)];
    for (const [index, { at, subject, cause, line }] of plain.entries()) {
      const since = plain.find((other) => other.cause === cause)?.at ?? at;
      if (subject !== id || !cause || at - since < (graceSeconds[cause] ?? Infinity) * 1000) continue;
      expect.soft(cordoned[index]?.line, `${file}, sample ${index}`).toBe(line);
      compared.add(cause);
    }
  }
  expect([...compared].sort()).toEqual(Object.keys(graceSeconds).sort());
});
