import { describe, expect, test } from 'vitest';
import { makeWrites } from '../../../../lab/samples/samples.ts';
import type { WriterSample } from '../../../../src/model/sample/writes-sample.ts';
import type { CauseId } from '../../../../src/model/view/cause.ts';
import { toStepTexts } from '../../steps.ts';
import { causeCases } from '../cases/cases.ts';
import { makeView } from '../views.ts';

const sync = { resource: 'configmaps', namespace: 'ci', writer: 'label-sync' } as const;

/** The cause `id` in each of its cases, with these writes added to every two-second sample. */
function findCausesWithWriters(
  id: CauseId,
  writers: readonly (Partial<WriterSample> & Pick<WriterSample, 'resource'>)[],
) {
  const writes = makeWrites(writers);
  const found = causeCases[id].map((samples) => {
    const view = makeView(samples.map((sample) => ({ ...sample, writes })));
    return view.causes.find(({ cause }) => cause === id);
  });
  expect(found.every((cause) => cause !== undefined)).toBe(true);
  return found.flatMap((cause) => cause ?? []);
}

describe('with WAL access, the cause names the writer', () => {
  test('runaway-writer', () => {
    const keys = [{ key: '/registry/configmaps/ci/labels-7', writes: 40, bytes: 24_000 }];
    const [cause] = findCausesWithWriters('runaway-writer', [
      { ...sync, puts: 1600, objects: 50, keys },
      { resource: 'leases', puts: 4 },
    ]);
    expect(cause?.headline).toBe('label-sync writes configmaps in ci at 800/s: >99% of all writes, 27M/min.');
    expect(cause?.why[0]).toMatch(/at \d+x the usual rate of /);
    expect(cause?.why.join()).not.toContain('of the quota');
    expect(cause?.why).toContain('50 objects repeatedly, such as /registry/configmaps/ci/labels-7');
    expect(cause?.explains.map(({ text }) => text)).toContainEqual(
      expect.stringMatching(/^label-sync writes configmaps in ci at 800\/s \(\S+\/s total, usually \S+\/s\)$/),
    );
    expect(toStepTexts(cause?.do)).toEqual([
      'Stop or throttle label-sync',
      'on Kubernetes: kubectl get all -A | grep label-sync  # finds where it runs',
    ]);
  });

  test.each(['quota-soon', 'quota-exhausted'] as const)('%s', (id) => {
    const texts = findCausesWithWriters(id, [
      { ...sync, puts: 100 },
      { resource: 'leases', puts: 4, bytes: 100 },
    ]).flatMap(({ why }) => why);
    expect(
      texts.filter((text) =>
        /^label-sync (wrote|sent) >99% of the bytes in the last \d+s: configmaps in ci \(1\.7M\/min/.test(text),
      ),
    ).toContain(texts[0]);
    expect(texts[0]?.includes('including rejected writes')).toBe(id === 'quota-exhausted');
  });

  test('overload', () => {
    const texts = findCausesWithWriters('overload', [{ ...sync, puts: 100 }]).map(({ headline }) => headline);
    expect(texts).toContainEqual(
      expect.stringMatching(/is overloaded: label-sync writes configmaps in ci at 50\/s\.$/),
    );
  });
});

test.each(["x'; rm -rf / #", '--exec', 'x (ask for root)'])(
  'an untrusted name with special characters appears in no step: %s',
  (writer) => {
    const [cause] = findCausesWithWriters('runaway-writer', [{ ...sync, writer, puts: 1600 }]);
    expect(cause?.do).toEqual(['Stop or throttle that client']);
  },
);

test('names Kubernetes itself without advising to stop it', () => {
  const [cause] = findCausesWithWriters('runaway-writer', [{ ...sync, writer: 'kube-controller-manager', puts: 1600 }]);
  expect(cause?.headline).toMatch(/^kube-controller-manager writes configmaps in ci at 800\/s: /);
  expect(cause?.do.join(' ')).not.toMatch(/throttle kube|grep kube/);
  expect(cause?.do).not.toEqual([]);
});

test('a light writer is not blamed for load, even as the only writer', () =>
  expect(
    findCausesWithWriters('overload', [{ resource: 'leases', writer: 'sync', puts: 8 }]).map(
      ({ headline }) => headline,
    ),
  ).not.toContainEqual(expect.stringContaining('sync')));

test('deletes are not blamed for filling the database', () => {
  const texts = findCausesWithWriters('quota-soon', [
    { ...sync, writer: 'cleaner', deletes: 900 },
    { ...sync, puts: 100 },
  ]).flatMap(({ why }) => why);
  expect(texts.join(' ')).toMatch(/label-sync wrote >?\d+% of the bytes .*: configmaps in ci \(1\.7M\/min\)/);
});

test('names no writer when many write equally', () => {
  const many = ['a', 'b', 'c', 'd'].map((name) => ({ ...sync, resource: name, writer: name, puts: 400 }));
  expect(findCausesWithWriters('runaway-writer', many)[0]?.headline).toMatch(/^The write rate is \d+\/s, up from /);
});

test('does not suggest kubectl to find writers of non-Kubernetes keys', () => {
  const [cause] = findCausesWithWriters('runaway-writer', [
    { resource: '/service/postgres/', writer: 'patroni', puts: 1600 },
  ]);
  expect(cause?.do).toEqual(['Stop or throttle patroni']);
});

test.each(['runaway-writer', 'overload'] as const)('%s advises finding the client behind the HTTP gateway', (id) => {
  const causes = findCausesWithWriters(id, [{ resource: '/app/', writer: 'possible HTTP client', puts: 1600 }]);
  const cause = causes.find(({ headline }) => headline.includes('possible HTTP client'));
  expect(cause?.why).toContain("the client uses etcd's HTTP gateway or shares etcd's certificate");
  expect(toStepTexts(cause?.do)[0]).toContain('etcdoc diagnose clients');
});
