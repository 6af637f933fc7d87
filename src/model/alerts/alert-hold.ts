import { formatDuration } from '../../util/format.ts';
import { formatIsoTime } from '../../util/time.ts';
import type { CheckId } from '../core/check-id.ts';
import type { GroupedAlert } from './alert-groups.ts';

/** An alert for Prometheus and Alertmanager. Its problem can be over. */
export type RoutedAlert = GroupedAlert & {
  /** The name of the cluster when the alert began. */
  readonly cluster: string;
  /**
   * Usually 0. An alert that begins while an ended one is held has a higher number, so that Alertmanager neither
   * inhibits it nor takes it for the ended one.
   */
  readonly episode: number;
  /** Wall ms. Undefined while the problem lasts. */
  readonly endedAt?: number | undefined;
};

type AlertHolder = (
  grouped: readonly GroupedAlert[],
  cluster: string,
  now: { readonly at: number; readonly mono: number },
) => readonly RoutedAlert[];

type CurrentAlert = {
  readonly alert: RoutedAlert;
  /** The alert is left out until then. */
  readonly dueMono: number;
  /** When the finding stopped being critical. The alert can outlast that by minutes. */
  readonly improvedAt: number | undefined;
};

type HeldAlert = { readonly alert: RoutedAlert; readonly endedMono: number };

/** This covers a scrape, an evaluation and a resend of a minute each, and a restart of Alertmanager. */
const holdMs = 300_000;
/** The early signs of a lost quorum wait this long for its proof, which then inhibits them. */
const quorumProofMs = 20_000;

/**
 * Returns a function that takes the grouped alerts of each sample, and adds the critical ones that have just ended.
 * These keep their labels, so Alertmanager notifies only if it has not done so yet.
 */
export function createAlertHolder(): AlertHolder {
  let current = new Map<string, CurrentAlert>();
  let held: readonly HeldAlert[] = [];

  function startEpisode(alert: GroupedAlert): number {
    const episode = pickEpisode(alert, held);
    held = held.filter((other) => toKey(other.alert) !== toKey(alert) || other.alert.episode !== episode);
    return episode;
  }

  return (grouped, cluster, { at, mono }) => {
    const keys = new Set(grouped.map(toKey));
    const ended = [...current.values()]
      .filter(({ alert }) => !keys.has(toKey(alert)) && alert.severity === 'critical' && !alert.isCovered)
      .map(({ alert, improvedAt = at }) => ({ alert: { ...alert, endedAt: improvedAt }, endedMono: mono }));
    held = [...held.filter(({ endedMono }) => mono - endedMono < holdMs), ...ended];
    const isQuorumInDoubt = grouped.some(suggestsLostQuorum);
    const previous = current;
    current = new Map();
    for (const alert of grouped) {
      const before = previous.get(toKey(alert));
      const identity = before?.alert ?? { cluster, episode: startEpisode(alert) };
      const isCritical = alert.current.severity === 'critical' && !alert.current.isFindingGone;
      current.set(toKey(alert), {
        alert: { ...alert, cluster: identity.cluster, episode: identity.episode },
        dueMono: before?.dueMono ?? mono + (isQuorumInDoubt && alert.group === 'availability' ? quorumProofMs : 0),
        improvedAt: isCritical ? undefined : (before?.improvedAt ?? at),
      });
    }
    return [...current.values().filter(({ dueMono }) => dueMono <= mono), ...held].map(({ alert }) => alert);
  };
}

/** Returns "Ended at 2026-12-31T08:38:07.183Z, observed for 20s. ", or nothing while the problem lasts. */
export function formatEndNote({ first: { alert }, endedAt }: RoutedAlert): string {
  if (endedAt === undefined) return '';
  const length = formatDuration(Math.max(0, endedAt - alert.raisedAt) / 1000);
  return `Ended at ${formatIsoTime(endedAt)}, observed for ${length}. `;
}

const toKey = ({ first, severity, isSymptom }: GroupedAlert): string => `${first.alert.key} ${severity} ${isSymptom}`;

const suggestsLostQuorum = ({ current: { alert, severity } }: GroupedAlert): boolean =>
  severity === 'critical' && alert.subject === 'cluster' && ['quorum-margin', 'no-leader'].includes(alert.check);

/** The shipped rules let only these alerts inhibit critical ones. */
const inhibitingChecks: readonly CheckId[] = ['quorum-lost', 'alarm-nospace'];

/** Each outage pages, unless the monitor counts it as the same alert. Any other alert continues when it returns. */
function pickEpisode(alert: GroupedAlert, held: readonly HeldAlert[]): number {
  const canHide = (other: RoutedAlert) =>
    alert.severity === 'warning' ||
    inhibitingChecks.includes(other.first.alert.check) ||
    (other.group === 'outage' && toKey(other) === toKey(alert));
  const earlier = held.map((other) => other.alert).filter(canHide);
  const same = earlier.find(
    (other) => toKey(other) === toKey(alert) && other.first.alert.raisedAt === alert.first.alert.raisedAt,
  );
  return same?.episode ?? Math.max(0, ...earlier.map(({ episode }) => episode + 1));
}
