import { describe, expect, test } from 'vitest';
import { suggestDiagnostic, suggestEntryDiagnostic } from '../../src/model/summary/problems.ts';
import type { ClusterView } from '../../src/model/view/view.ts';
import { diagnostics } from '../../src/tools/diagnostics/diagnostics.ts';
import { renderScreenText } from '../../src/ui/dashboard.tsx';
import { diagnosticLetters } from '../../src/ui/overlays/diagnostics-menu.ts';
import { makeScreen } from './make-screen.ts';
import { replayUntil } from './replay/replay.ts';

async function replayView(recording: string, seconds: number): Promise<ClusterView> {
  const { latest } = await replayUntil(recording, seconds);
  if (latest === undefined) throw new Error('an empty recording');
  return latest;
}

/** Shows a moment of a recording as a live screen, and records which diagnostics are started. */
async function createLiveScreen(recording: string, seconds: number, offered = diagnostics) {
  const view = await replayView(recording, seconds);
  const started: string[] = [];
  const { press, screen } = makeScreen({
    views: [view],
    now: () => view.at,
    diagnostics: offered,
    async *runDiagnostic(id) {
      started.push(id);
      yield* [];
    },
  });
  const seenAfter = (...keys: string[]) => {
    press(...keys);
    return renderScreenText(screen.frame());
  };
  return { seenAfter, started };
}

test.each([
  ['slow-disk', 34, 'disk'],
  ['member-killed', 16, 'health'],
  ['nospace', 14, 'keyspace'],
  ['../faults/slow-network', 120, 'network'],
  ['../faults/large-reads', 18, 'clients'],
])('%s after %i s is explained by %s', async (recording, seconds, id) => {
  const view = await replayView(recording, seconds);
  const breaches = (view.timeline ?? []).flatMap((one) => suggestEntryDiagnostic(one, view)?.id ?? []);
  expect([suggestDiagnostic(view)?.id, ...breaches]).toEqual([id, id]);
});

describe('D', () => {
  test('opens on the diagnostic for the current problem, runs nothing, and closes again', async () => {
    const { seenAfter, started } = await createLiveScreen('slow-disk', 34);
    expect(seenAfter('D')).toMatch(/^> d {2}disk /m);
    expect(seenAfter('D')).not.toMatch(/^Diagnostics$/m);
    expect(started).toEqual([]);
  });

  test('opens on the first diagnostic when the cluster is healthy', async () => {
    expect((await createLiveScreen('healthy-3', 19)).seenAfter('D')).toMatch(/^> h {2}health /m);
  });
});

describe('Enter on a breach', () => {
  test('runs the diagnostic shown in the footer, which states the host it inspects', async () => {
    const { seenAfter, started } = await createLiveScreen('slow-disk', 34);
    expect(seenAfter('7')).toContain('Enter diagnose disk');
    expect(seenAfter('enter')).toMatch(/If cp-2 runs elsewhere, run it there: *\n +etcdoc diagnose disk/);
    expect(started).toEqual(['disk']);
  });

  test('shows the cost of an expensive diagnostic, and runs it on the next Enter', async () => {
    const { seenAfter, started } = await createLiveScreen('nospace', 14);
    expect(seenAfter('7', 'enter')).toMatch(/^> s {2}keyspace .*\n +Counts keys/m);
    expect(started).toEqual([]);
    seenAfter('enter');
    expect(started).toEqual(['keyspace']);
  });

  test('keeps its events available with the l key', async () => {
    const { seenAfter } = await createLiveScreen('slow-disk', 34);
    expect(seenAfter('7', 'l', 'enter')).toMatch(/^ +[\d:]+ {2}cp-2 WAL fsync/m);
    expect(seenAfter('D')).toMatch(/^> d {2}disk /m);
  });

  test.each([
    ['that is over', 'member-killed', 29, diagnostics],
    ['where nothing can be asked', 'slow-disk', 34, []],
  ])('%s opens the log', async (_, recording, seconds, offered) => {
    const { seenAfter, started } = await createLiveScreen(recording, seconds, offered);
    expect(seenAfter('7', 'enter')).toContain('Event log');
    expect(started).toEqual([]);
  });
});

describe('D and a letter', () => {
  test('runs that diagnostic below the members', async () => {
    const { seenAfter, started } = await createLiveScreen('slow-disk', 34);
    expect(seenAfter('D', 'n')).toMatch(/MEMBER.*\n(. cp-\d.*\n){3}\nDiagnostic: /);
    expect(started).toEqual(['network']);
  });

  test('shows the cost of an expensive diagnostic first', async () => {
    const { seenAfter, started } = await createLiveScreen('slow-disk', 34);
    expect(seenAfter('D', 'v')).toMatch(/^> v {2}hashkv[\s\S]*press the letter again/m);
    expect(started).toEqual([]);
    seenAfter('v');
    expect(started).toEqual(['hashkv']);
  });

  test('exists for every diagnostic, and does not conflict with navigation or quit keys', () => {
    const letters = diagnostics.map(({ id }) => diagnosticLetters.get(id));
    expect(letters.join('')).toMatch(new RegExp(`^[^jkgqy]{${diagnostics.length}}$`));
    expect(new Set(letters).size).toBe(diagnostics.length);
  });
});
