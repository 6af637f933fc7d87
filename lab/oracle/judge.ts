import { join } from 'node:path';
import { readSamples } from '../../src/collector/recording/read-samples.ts';
import { formatStep } from '../../src/model/core/step.ts';
import { assessDrain, listDrains, summarizeSafeToStop } from '../../src/model/maintenance/can-drain.ts';
import type { Thresholds } from '../../src/model/metrics/thresholds.ts';
import { createMonitor } from '../../src/model/monitor.ts';
import type { ClusterSample, ErrorKind } from '../../src/model/sample/sample.ts';
import { type Diagnosis, getDiagnosis } from '../../src/model/summary/diagnosis.ts';
import { isUnavailable } from '../../src/model/view/members/member-state.ts';
import type { ClusterView } from '../../src/model/view/view.ts';
import { labIgnoredReasons } from '../cluster/ignored-reasons.ts';
import type { FieldDisk } from '../inject/field-disks.ts';
import { formatUtcTime } from '../samples/watch-recording.ts';
import { type ClientScene, clientRules } from './client-rules.ts';
import { moveToDisk } from './move-to-disk.ts';
import { removeMetrics, startLater } from './reduce-evidence.ts';
import { type AppliedFault, type FaultKind, readTruth, runFiles, type Truth } from './truth.ts';

export type OracleScore = { readonly samples: number; readonly errors: readonly string[]; readonly hasPassed: boolean };

/** The first two lines of the screen, and what was true at that time. */
type Scene = ClientScene &
  Pick<Diagnosis, 'effect' | 'dont'> & {
    /** The running members that the gate allows, except for the subject of the headline. */
    readonly approved?: readonly string[];
    readonly steps?: readonly string[];
    readonly isGuess?: boolean;
    readonly allowsDrain: boolean;
    /** The faults that have begun, and the last one that is still applied, or else the one that ended last. */
    readonly faults: readonly AppliedFault[];
    readonly fault: AppliedFault | undefined;
    readonly isFaultMeasurable: boolean;
  };

/** Each rule is named after the mistake that it finds. */
const rules: Readonly<Record<string, (scene: Scene) => boolean | undefined>> = {
  ...clientRules,
  // A sample takes up to 2 s, so it can contain a write that was acknowledged after its timestamp.
  'claims service without a write': (scene) =>
    /(Reads( and writes)?|Writes) work/.test(scene.effect) && !wasAcknowledged(scene, -4, 2),
  'reports an outage while writes work': (scene) =>
    isWriting(scene) && (scene.badge === 'NO WRITES' || /^Only \d|Quorum is lost/.test(scene.headline)),
  'reports a fault that is over': (scene) =>
    ['AT RISK', 'UNHEALTHY', 'NO WRITES'].includes(scene.badge) &&
    listUnsettled(scene).length === 0 &&
    countCordons(scene) < 2,
  'misses the fault': (scene) =>
    hasLasted(scene, 10) && scene.isFaultMeasurable && isSettled(scene) && !reportsFault(scene),
  'allows a drain during the fault': (scene) =>
    hasLasted(scene, 6) && scene.allowsDrain && (scene.isFaultMeasurable || !calmBadges.includes(scene.badge)),
  'allows a drain below a problem': ({ badge, allowsDrain }) =>
    allowsDrain && ![...calmBadges, 'DEGRADED'].includes(badge),
  'forbids what the gate allows': ({ dont = '', approved = [] }) =>
    approved.some((name) => new RegExp(`take (a|another) voter down|take down .*${name}`).test(dont)),
  'blames another member': ({ at, badge, headline, fault, faults }) =>
    fault &&
    ['AT RISK', 'UNHEALTHY', 'DEGRADED'].includes(badge) &&
    ![fault, ...listUnsettled({ at, faults })].some((one) => namesMember(headline, one)) &&
    (at > fault.removedAt ? /^cp-\d: / : /cp-\d/).test(headline) &&
    at > fault.startedAt + 3000,
  'names the wrong cause': ({ headline, faults }) => {
    const named = (headline.match(/cp-\d/g) ?? []).flatMap(
      (name) => faults.findLast(({ members }) => members.includes(name)) ?? [],
    );
    const meant = named.length > 0 ? named : faults.slice(-1);
    return claims.some(([words, ...kinds]) => words.test(headline) && !meant.some(({ kind }) => kinds.includes(kind)));
  },
  'hides a planned reboot': (scene) =>
    scene.fault?.kind === 'planned-reboot' &&
    listUnsettled(scene).length === 1 &&
    countCordons(scene) < 2 &&
    scene.at < (scene.fault.uncordonedAt ?? 0) &&
    isSettled(scene) &&
    isWriting(scene) &&
    scene.badge !== 'MAINTENANCE',
  'sends the first step to the wrong member': (scene) => {
    const [step = ''] = (scene.steps?.[0] ?? '').split(/--endpoints|ETCDCTL_ENDPOINTS/);
    const isNamed = listUnsettled(scene).some((one) => !briefOrPlanned.includes(one.kind) && namesMember(step, one));
    return (
      hasLasted(scene, 5) &&
      scene.isFaultMeasurable &&
      isSettled(scene) &&
      /cp-\d/.test(step) &&
      !/uncordon|move-leader/.test(step) &&
      !isNamed
    );
  },
  'advises a disruption without proof': (scene) =>
    (scene.isGuess || (scene.fault?.kind === 'defrag' && hasLasted(scene, 0))) && scene.steps?.some(isDisruptive),
};

export const isDisruptive = (step: string): boolean =>
  /^(Restart|Reboot) |restarts etcd|(and|then|,) restart (them|the)|rescue member|--without/.test(step);

/** These mistakes fail a run even if they are rare. */
const harmful = /claims service|calls a member ok|allows a drain|advises a disruption/;
const maxWideErrorShare = 0.015;

/** Words that claim a cause, followed by the faults that make the claim true. */
const claims: readonly (readonly [RegExp, ...FaultKind[]])[] = [
  [/MTU|packets are|certificate|timeouts/],
  [/just added/, 'replace'],
  [/network .* (slow|loses packets)/, 'packet-loss'],
  [/keeps restarting/, 'crash-loop', 'disk-full'],
  [
    /slow disk|hangs on its disk/,
    'slow-disk',
    'hung-disk',
    'disk-40ms',
    'fsync-stalls',
    'hung-backend',
    'slow-wal-write',
    'failpoint',
  ],
  [
    /cut off from|reach each other|do not reach/,
    'peer-firewall',
    'boots-firewalled',
    'no-inbound',
    'no-outbound',
    'partial',
    'packet-loss',
  ],
  [/is frozen/, 'freeze'],
  [/as planned/, 'planned-reboot', 'boots-without-etcd', 'boots-firewalled'],
  [
    /is starting|waiting for its peers/,
    'boots-firewalled',
    'planned-reboot',
    'restart',
    'kill',
    'crash',
    'power-cut',
    'quorum-lost',
    'failpoint',
  ],
];

/** Replays a run whole and from 8 s into each fault, with all metrics and with only those of cp-1. */
export async function judgeRun(directory: string, disk?: FieldDisk, seed = 1): Promise<OracleScore> {
  const truth = readTruth(directory);
  const original = await Array.fromAsync(readSamples(join(directory, runFiles.recording)));
  const recorded = disk ? moveToDisk(original, disk, seed) : original;
  const reduced = recorded.map((sample) => removeMetrics(sample, ({ name }) => name === 'cp-1'));
  const errors: string[] = [];
  let count = 0;
  // Most mild faults show only in the metrics of their member.
  for (const [variant, samples] of Object.entries({
    'all metrics': recorded,
    ...(!truth.isWide && { 'local metrics': reduced }),
  })) {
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
  const isTolerable = errors.length <= maxWideErrorShare * count && !errors.some((error) => harmful.test(error));
  return { samples: count, errors, hasPassed: truth.isWide ? isTolerable : errors.length === 0 };
}

function replayScenes(samples: readonly ClusterSample[], truth: Truth): readonly Scene[] {
  const thresholds: Thresholds = { checks: truth.hasPeerProxies ? { 'peer-rtt-p99': false } : {} };
  const monitor = createMonitor({
    windowSeconds: 60,
    thresholds,
    waitsForAlerts: true,
    ignoredReasons: labIgnoredReasons,
  });
  return samples.map((sample) => {
    const { at, members } = sample;
    const view = monitor.push(sample);
    const { badge, headline, effect, goOn, dont, subject, source, do: steps } = getDiagnosis(view);
    const approved = view.members
      .filter((member) => member.id !== subject && !isUnavailable(member) && assessDrain(view, member).answer === 'yes')
      .map(({ label }) => label);
    const faults = truth.faults.filter(({ startedAt, kind }) => startedAt <= at && kind !== 'cordon');
    const fault =
      faults.findLast(({ removedAt }) => at <= removedAt) ??
      faults.toSorted((a, b) => a.removedAt - b.removedAt).at(-1);
    // Only a member's own metrics show the latency of its disk.
    const hasMetrics = members.some(
      ({ name, metricsError }) => fault?.members.includes(name) && !closedKinds.includes(metricsError?.kind),
    );
    // A failpoint can be harmless, so only the rules about clients say whether it must be reported.
    const isFaultMeasurable =
      fault?.kind !== 'failpoint' && (hasMetrics || (fault?.kind !== 'slow-disk' && fault?.kind !== 'partial'));
    const isSafe = badge.level === 'ok' && summarizeSafeToStop(view).text.startsWith('Safe to take down:');
    const screen = {
      badge: badge.label,
      headline,
      effect,
      dont,
      approved,
      ...describeMembers(view),
      steps: steps.map((step) => nameHosts(formatStep(step), sample)),
      isGuess: source !== undefined && 'confidence' in source && source.confidence !== 'high',
      allowsDrain: goOn ? goOn.word === 'GO' : isSafe,
    };
    return { ...screen, at, truth, faults, fault, isFaultMeasurable, openedAt: samples[0]?.at ?? at };
  });
}

function describeMembers(view: ClusterView): Pick<ClientScene, 'okMembers' | 'drainable' | 'slowWatches'> {
  const { members, findings } = view;
  const hasFinding = (id: string) => findings.some(({ check, subject }) => check === 'slow-watchers' && subject === id);
  return {
    okMembers: members.filter(({ health }) => health === 'ok').map(({ label }) => label),
    drainable: listDrains(view).flatMap(({ label, answer }) => (answer === 'yes' ? label : [])),
    slowWatches: Object.fromEntries(
      members.flatMap(({ id, label, sample }) => (sample.metrics ? [[label, hasFinding(id)]] : [])),
    ),
  };
}

/** Replaces the address of each member that has a host of its own. */
const nameHosts = (text: string, { members }: ClusterSample): string =>
  text.replaceAll(
    /\b10(\.\d+){3}/g,
    (host) => members.find(({ peerUrls }) => peerUrls.join().includes(`/${host}:`))?.name ?? host,
  );

export function listMistakes(scene: Scene): readonly string[] {
  const { at, fault, badge, headline, effect } = scene;
  const age = Math.round((at - (fault?.startedAt ?? at)) / 1000);
  const context = `${formatUtcTime(at)} [${fault ? `${fault.detail ?? fault.kind} ${fault.members} +${age}s` : 'no fault'}]`;
  return Object.entries(rules).flatMap(([name, isBroken]) =>
    isBroken(scene) ? `${context} ${name}: ${badge} ${headline} ${effect}` : [],
  );
}

/** A fault changes the badge when it begins and ends, and twice more if writes stop in between. */
function checkBadgeChanges(scenes: readonly Scene[], { faults, isWide }: Truth): readonly string[] {
  if (isWide) return [];
  const changes = scenes.filter(({ badge }, index) => index > 0 && badge !== scenes[index - 1]?.badge).length;
  const visible = faults.filter(({ kind }) => kind !== 'move-leader');
  const outages = visible.filter(({ kind, members, leader }) => kind === 'quorum-lost' || members.includes(leader));
  const limit = 2 * (visible.length + outages.length);
  return changes > limit ? [`the badge changed ${changes} times, and the faults justify ${limit}`] : [];
}

/** The errors of a metrics port that a firewall closes. */
const closedKinds: readonly (ErrorKind | undefined)[] = ['refused', 'reset'];
const calmBadges = ['HEALTHY', 'MAINTENANCE'];
const briefOrPlanned: readonly FaultKind[] = [
  'planned-reboot',
  'restart',
  'move-leader',
  'kill',
  'replace',
  'boots-without-etcd',
  'boots-firewalled',
];
/** These get 20 s of samples to show. */
const mild: readonly FaultKind[] = ['partial', 'packet-loss', 'cpu-quota', 'fsync-stalls', 'disk-40ms', 'nospace'];
const recurring: readonly FaultKind[] = ['crash-loop', 'disk-full', 'fsync-stalls'];

const listUnsettled = ({ at, faults }: Pick<Scene, 'at' | 'faults'>): readonly AppliedFault[] =>
  faults.filter(({ kind, recoveredAt }) => at <= recoveredAt + (recurring.includes(kind) ? 40_000 : 15_000));

const countCordons = ({ at, truth }: Scene): number =>
  truth.faults.filter(({ cordonedAt = at, uncordonedAt = 0 }) => at > cordonedAt && at < uncordonedAt + 4000).length;

const wasAcknowledged = ({ at, truth }: Scene, fromSeconds: number, toSeconds: number): boolean =>
  truth.acknowledgedAt.some((time) => time > at + fromSeconds * 1000 && time <= at + toSeconds * 1000);

const isWriting = (scene: Scene): boolean => [-6, -4, -2, 0].every((from) => wasAcknowledged(scene, from, from + 2));

/** The first samples have no rates. */
const isSettled = ({ at, openedAt }: Scene): boolean => at > openedAt + 5000;

const namesMember = (headline: string, { members }: AppliedFault): boolean =>
  members.some((name) => headline.includes(name));

function hasLasted({ at, fault, openedAt }: Scene, seconds: number): boolean {
  if (fault === undefined || briefOrPlanned.includes(fault.kind)) return false;
  const from = mild.includes(fault.kind)
    ? Math.max(fault.startedAt, openedAt) + 20_000
    : fault.startedAt + seconds * 1000;
  // The last sample before the repair can get its responses after it.
  return at > from && at < fault.removedAt - 2000;
}

/** Of two faults, line 1 has room for one. */
function reportsFault(scene: Scene): boolean {
  const { badge, headline, fault } = scene;
  const unsettled = listUnsettled(scene);
  if (fault?.kind === 'quorum-lost' || fault?.kind === 'nospace') return badge === 'NO WRITES';
  if (badge === 'NO WRITES' && unsettled.length > 1) return true;
  const isNamed = unsettled.some((one) => !briefOrPlanned.includes(one.kind) && namesMember(headline, one));
  // A crashing member is healthy between its exits.
  return isNamed && (!calmBadges.includes(badge) || fault?.kind === 'crash-loop');
}
