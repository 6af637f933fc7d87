import type { Truth } from './truth.ts';

/** What the screen says about single members. */
export type ClientScene = {
  readonly at: number;
  readonly openedAt: number;
  readonly truth: Truth;
  readonly badge: string;
  readonly headline: string;
  /** The members whose health is `ok`, and those that the gate allows to take down. */
  readonly okMembers?: readonly string[];
  readonly drainable?: readonly string[];
  /** Whether there is a finding about the watches, for each member that has metrics. */
  readonly slowWatches?: Readonly<Record<string, boolean>>;
};

/** Rules that need no knowledge of the fault, because they compare the screen with what the test's clients saw. */
export const clientRules: Readonly<Record<string, (scene: ClientScene) => boolean | undefined>> = {
  'calls a member ok while its clients wait': (scene) => scene.okMembers?.some((name) => isKeptWaiting(scene, name, 4)),
  'misses clients that wait': (scene) =>
    scene.badge === 'HEALTHY' &&
    scene.at > scene.openedAt + 5000 &&
    listMembers(scene).some((name) => isKeptWaiting(scene, name, 10)),
  'allows a drain that needs a member whose clients wait': (scene) => {
    const members = listMembers(scene);
    const serving = members.filter((name) => !isKeptWaiting(scene, name, 4));
    const keepsQuorum = (leaving: string) => 2 * serving.filter((name) => name !== leaving).length > members.length;
    return serving.length < members.length && scene.drainable?.some((leaving) => !keepsQuorum(leaving));
  },
  'says that clients wait while they are served': (scene) =>
    /clients wait\b/.test(scene.headline) &&
    listMembers(scene).some((name) => scene.headline.includes(name) && isServed(scene, name, 10)),
  'misses watches that get no events': (scene) =>
    Object.entries(scene.slowWatches ?? {}).some(([name, isReported]) => !isReported && hasStalledWatch(scene, name)),
};

const listMembers = ({ truth }: ClientScene): readonly string[] => Object.keys(truth.clients ?? {});

/** The durations of the reads that began in the last `seconds`, or while the sample was taken. */
const listReads = ({ truth, at }: ClientScene, name: string, seconds: number): readonly (number | null)[] =>
  (truth.clients?.[name]?.reads ?? []).flatMap(([from, ms]) =>
    from > at - seconds * 1000 && from < at + 1000 ? [ms] : [],
  );

function isKeptWaiting(scene: ClientScene, name: string, seconds: number): boolean {
  const reads = listReads(scene, name, seconds);
  return reads.length >= seconds && reads.every((ms) => ms === null || ms > 1000);
}

function isServed(scene: ClientScene, name: string, seconds: number): boolean {
  const reads = listReads(scene, name, seconds);
  return reads.length >= seconds && reads.every((ms) => ms !== null && ms < 250);
}

/** etcd buffers 128 responses before it counts a watcher as slow, and the finding takes another minute. */
function hasStalledWatch(scene: ClientScene, name: string): boolean {
  const { at, openedAt, truth } = scene;
  const lastEventAt = truth.clients?.[name]?.eventsAt.findLast((time) => time < at + 2000) ?? at;
  const fullAt = truth.acknowledgedAt.filter((time) => time > lastEventAt)[135] ?? at;
  return at > Math.max(fullAt, openedAt) + 65_000 && isServed(scene, name, 10);
}
