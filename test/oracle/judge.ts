import { join } from 'node:path';
import { readSamples } from '../../src/collector/recording/read-samples.ts';
import { assessDrain, summarizeSafeToStop } from '../../src/model/maintenance/can-drain.ts';
import type { Thresholds } from '../../src/model/metrics/thresholds.ts';
import { createMonitor } from '../../src/model/monitor.ts';
import type { ClusterSample } from '../../src/model/sample/sample.ts';
import { type Diagnosis, getDiagnosis } from '../../src/model/summary/diagnosis.ts';
import { isUnavailable } from '../../src/model/view/member-state.ts';
import type { FieldDisk } from '../lab/field-disks.ts';
import { formatUtcTime } from '../model/watch-recording.ts';
import { moveToDisk } from './move-to-disk.ts';
import { removeMetrics, startLater } from './reduce-evidence.ts';
import { type AppliedFault, type FaultKind, readTruth, runFiles, type Truth } from './truth.ts';

export type OracleScore = { readonly samples: number; readonly errors: readonly string[] };

/** The first two lines of the screen, and what was true at that time. */
type Scene = Pick<Diagnosis, 'headline' | 'effect' | 'dont'> & {
  /** The running members that the gate allows, except for the subject of the headline. */
  readonly approved?: readonly string[];
  readonly at: number;
  readonly badge: string;
  readonly allowsDrain: boolean;
  readonly truth: Truth;
  /** The faults that have begun, and the last of them. */
  readonly faults: readonly AppliedFault[];
  readonly fault: AppliedFault | undefined;
  readonly isFaultMeasurable: boolean;
  readonly openedAt: number;
};

/** Each rule is named after the mistake that it finds. */
const rules: Readonly<Record<string, (scene: Scene) => boolean | undefined>> = {
  // A sample takes up to 2 s, so it can contain a write that was acknowledged after its timestamp.
  'claims service without a write': (scene) =>
    /(Reads( and writes)?|Writes) work/.test(scene.effect) && !wasAcknowledged(scene, -4, 2),
  'reports an outage while writes work': (scene) =>
    isWriting(scene) && (scene.badge === 'NO WRITES' || /^Only \d|Quorum is lost/.test(scene.headline)),
  'reports a fault that is over': ({ at, badge, fault }) =>
    ['AT RISK', 'UNHEALTHY', 'NO WRITES'].includes(badge) && at > (fault?.recoveredAt ?? 0) + 15_000,
  'misses the fault': (scene) =>
    hasLasted(scene, 10) && scene.isFaultMeasurable && isSettled(scene) && !reportsFault(scene),
  'allows a drain during the fault': (scene) =>
    hasLasted(scene, 6) && scene.allowsDrain && (scene.isFaultMeasurable || !calmBadges.includes(scene.badge)),
  'allows a drain below a problem': ({ badge, allowsDrain }) =>
    allowsDrain && ![...calmBadges, 'DEGRADED'].includes(badge),
  'forbids what the gate allows': ({ dont = '', approved = [] }) =>
    approved.some((name) => new RegExp(`take (a|another) voter down|take down .*${name}`).test(dont)),
  'blames another member': ({ at, badge, headline, fault }) =>
    fault &&
    ['AT RISK', 'UNHEALTHY', 'DEGRADED'].includes(badge) &&
    !namesMember(headline, fault) &&
    (at > fault.removedAt ? /^cp-\d: / : /cp-\d/).test(headline) &&
    at > fault.startedAt + 3000,
  'names the wrong cause': ({ headline, faults }) => {
    const meant = faults.findLast((fault) => namesMember(headline, fault)) ?? faults.at(-1);
    return claims.some(([words, ...kinds]) => words.test(headline) && !kinds.some((kind) => kind === meant?.kind));
  },
  'hides a planned reboot': (scene) =>
    scene.at < (scene.fault?.uncordonedAt ?? 0) &&
    isSettled(scene) &&
    isWriting(scene) &&
    scene.badge !== 'MAINTENANCE',
};

/** Words that claim a cause, followed by the faults that make the claim true. */
const claims: readonly (readonly [RegExp, ...FaultKind[]])[] = [
  [/MTU|packets are|just added|certificate|network .* slow|keeps restarting/],
  [/slow disk|hangs on its disk/, 'slow-disk', 'hung-disk'],
  [/cut off from|reach each other/, 'peer-firewall'],
  [/is frozen/, 'freeze'],
  [/as planned/, 'planned-reboot'],
  [/is starting|waiting for its peers/, 'planned-reboot', 'restart', 'kill', 'crash', 'power-cut', 'quorum-lost'],
];

/** Replays a run whole and from 8 s into each fault, with all metrics and with only those of cp-1. */
export async function judgeRun(directory: string, disk?: FieldDisk, seed = 1): Promise<OracleScore> {
  const truth = readTruth(directory);
  const original = await Array.fromAsync(readSamples(join(directory, runFiles.recording)));
  const recorded = disk ? moveToDisk(original, disk, seed) : original;
  const reduced = recorded.map((sample) => removeMetrics(sample, ({ name }) => name === 'cp-1'));
  const errors: string[] = [];
  let count = 0;
  for (const [variant, samples] of Object.entries({ 'all metrics': recorded, 'local metrics': reduced })) {
    const whole = replayScenes(samples, truth);
    const late = truth.faults.flatMap(({ startedAt, removedAt }) =>
      replayScenes(
        startLater(samples, startedAt + 8000).filter(({ at }) => at < removedAt),
        truth,
      ),
    );
    errors.push(
      ...[...whole.flatMap(listMistakes), ...checkBadgeChanges(whole, truth)].map((text) => `${variant}: ${text}`),
    );
    errors.push(...late.flatMap(listMistakes).map((text) => `${variant}, opened late: ${text}`));
    count += whole.length + late.length;
  }
  return { samples: count, errors };
}

function replayScenes(samples: readonly ClusterSample[], truth: Truth): readonly Scene[] {
  const thresholds: Thresholds = { checks: truth.hasPeerProxies ? { 'peer-rtt-p99': false } : {} };
  const monitor = createMonitor({ windowSeconds: 60, thresholds, waitsForAlerts: true });
  return samples.map((sample) => {
    const { at, members } = sample;
    const view = monitor.push(sample);
    const { badge, headline, effect, goOn, dont, subject } = getDiagnosis(view);
    const approved = view.members
      .filter((member) => member.id !== subject && !isUnavailable(member) && assessDrain(view, member).answer === 'yes')
      .map(({ label }) => label);
    const faults = truth.faults.filter(({ startedAt }) => startedAt <= at);
    const fault = faults.at(-1);
    // Only a member's own metrics show the latency of its disk.
    const isFaultMeasurable =
      fault?.kind !== 'slow-disk' ||
      members.some(({ name, metricsError }) => fault.members.includes(name) && metricsError?.kind !== 'refused');
    const isSafe = badge.level === 'ok' && summarizeSafeToStop(view).text.startsWith('Safe to take down:');
    const screen = {
      badge: badge.label,
      headline,
      effect,
      dont,
      approved,
      allowsDrain: goOn ? goOn.word === 'GO' : isSafe,
    };
    return { ...screen, at, truth, faults, fault, isFaultMeasurable, openedAt: samples[0]?.at ?? at };
  });
}

export function listMistakes(scene: Scene): readonly string[] {
  const { at, fault, badge, headline, effect } = scene;
  const age = Math.round((at - (fault?.startedAt ?? at)) / 1000);
  const context = `${formatUtcTime(at)} [${fault ? `${fault.kind} ${fault.members} +${age}s` : 'no fault'}]`;
  return Object.entries(rules).flatMap(([name, isBroken]) =>
    isBroken(scene) ? `${context} ${name}: ${badge} ${headline} ${effect}` : [],
  );
}

/** A fault changes the badge when it begins and ends, and twice more if writes stop in between. */
function checkBadgeChanges(scenes: readonly Scene[], { faults }: Truth): readonly string[] {
  const changes = scenes.filter(({ badge }, index) => index > 0 && badge !== scenes[index - 1]?.badge).length;
  const visible = faults.filter(({ kind }) => kind !== 'move-leader');
  const outages = visible.filter(({ kind, members, leader }) => kind === 'quorum-lost' || members.includes(leader));
  const limit = 2 * (visible.length + outages.length);
  return changes > limit ? [`the badge changed ${changes} times, and the faults justify ${limit}`] : [];
}

const calmBadges = ['HEALTHY', 'MAINTENANCE'];
const briefOrPlanned: readonly FaultKind[] = ['planned-reboot', 'restart', 'move-leader', 'kill'];

const wasAcknowledged = ({ at, truth }: Scene, fromSeconds: number, toSeconds: number): boolean =>
  truth.acknowledgedAt.some((time) => time > at + fromSeconds * 1000 && time <= at + toSeconds * 1000);

const isWriting = (scene: Scene): boolean => [-6, -4, -2, 0].every((from) => wasAcknowledged(scene, from, from + 2));

/** The first samples have no rates. */
const isSettled = ({ at, openedAt }: Scene): boolean => at > openedAt + 5000;

const namesMember = (headline: string, { members }: AppliedFault): boolean =>
  members.some((name) => headline.includes(name));

function hasLasted({ at, fault }: Scene, seconds: number): boolean {
  if (fault === undefined || briefOrPlanned.includes(fault.kind)) return false;
  // The last sample before the repair can get its responses after it.
  return at > fault.startedAt + seconds * 1000 && at < fault.removedAt - 2000;
}

function reportsFault({ badge, headline, fault }: Scene): boolean {
  if (fault?.kind === 'quorum-lost') return badge === 'NO WRITES';
  return fault !== undefined && !calmBadges.includes(badge) && namesMember(headline, fault);
}
