import { type DistributionId, distributions as rows } from '../../model/commands/distributions.ts';
import type { Candidate, Found } from './candidate.ts';
import { distributions } from './distributions.ts';
import { openHost } from './host-files.ts';
import { isUntrusted } from './process-owner.ts';
import { isSamePlace } from './same-place.ts';

export type Discovery = {
  /** In the order in which they were looked at: up to the chosen one, or all. */
  readonly candidates: readonly Candidate[];
  readonly chosen?: Chosen | undefined;
};

/** The candidate that fits, and the id of the distribution whose commands apply, if one does. */
type Chosen = {
  readonly id: DistributionId | undefined;
  readonly distribution: string;
  readonly path: string;
  readonly found: Found;
};

type DiscoverOptions = {
  readonly hostRoot?: string;
  readonly all?: boolean;
  readonly dataDir?: string;
  readonly isMeant?: (found: Found) => boolean;
};

/**
 * Looks in files and processes for the etcd of the host whose `/` is mounted at `hostRoot`. With `all` it goes on after the first candidate
 * that fits. A process of an untrusted user counts only when nothing else fits. With `dataDir` only the one fits
 * that has its data there, with `isMeant` those for which it is true.
 */
export function discover(options: DiscoverOptions = {}): Discovery {
  const { hostRoot = '/', all = false, dataDir, isMeant = () => true } = options;
  const fits = (found: Found) => (dataDir === undefined || isSamePlace(found.dataDir ?? '', dataDir)) && isMeant(found);
  const host = openHost(hostRoot);
  const candidates: Candidate[] = [];
  let chosen: Discovery['chosen'];
  let untrusted: Discovery['chosen'];
  for (const { id, look } of distributions) {
    for (const { path, outcome, distribution = rows[id].name, isApart } of look(host)) {
      candidates.push({ distribution, path, outcome });
      if (outcome.state !== 'parsed' || !fits(outcome.found)) continue;
      const choice = { id: isApart ? undefined : id, distribution, path, found: outcome.found };
      if (isUntrusted(outcome)) untrusted ??= choice;
      else chosen ??= choice;
    }
    if (chosen !== undefined && !all) break;
  }
  return { candidates, chosen: chosen ?? untrusted };
}

/** What a person should do when no candidate fits. */
export function whatToDo(candidates: readonly Candidate[]): string {
  const first = (state: Candidate['outcome']['state']) => candidates.find(({ outcome }) => outcome.state === state);
  const denied = first('denied');
  if (denied?.outcome.state === 'denied')
    return `${denied.distribution} is possibly installed: ${denied.outcome.reason}: run as root`;
  const unusable = first('unusable');
  if (unusable?.outcome.state === 'unusable')
    return `${unusable.distribution} is configured in ${unusable.path}, but ${unusable.outcome.reason}: pass the endpoints and certificates explicitly`;
  const other = first('not-etcd');
  if (other?.outcome.state === 'not-etcd') return other.outcome.reason;
  return 'no etcd was found on this host: run on a control-plane node, or pass --endpoints';
}
