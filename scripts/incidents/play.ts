import type { LabCluster } from '../../test/lab/lab-cluster.ts';
import type { LoadOptions } from '../../test/lab/load.ts';
import type { ClusterOptions } from '../../test/lab/options.ts';

/** How an incident is made on a cluster of its own. */
export type Play = {
  readonly cluster?: ClusterOptions | undefined;
  readonly load?: Omit<LoadOptions, 'seconds'> | undefined;
  /** Seconds of calm before it, 6 unless given. */
  readonly calmSeconds?: number | undefined;
  /** Seconds after it begins within which it must be named; 30 unless given. */
  readonly seconds?: number | undefined;
  /** Seconds for which the recording goes on when the trouble is over, 45 unless given. */
  readonly healedSeconds?: number | undefined;
  /** Seconds between samples, 1 unless given. */
  readonly intervalSeconds?: number | undefined;
  /** Whether the samples are judged only at the end: the peers' proxies run in this process, and judging would slow their links. */
  readonly judgedLater?: boolean | undefined;
  /** Done before anybody looks; gives further endpoints. */
  readonly prepare?: ((stage: PlayStage) => Promise<readonly string[]>) | undefined;
  /** The same; gives all endpoints. */
  readonly endpoints?: ((stage: PlayStage) => Promise<readonly string[]>) | undefined;
  /** Metrics pages to read before those of the members. */
  readonly pages?: ((stage: PlayStage) => Promise<readonly string[]>) | undefined;
  /** The incident itself. */
  readonly begin: (stage: PlayStage) => Promise<void>;
};

export type PlayStage = {
  readonly cluster: LabCluster;
  readonly wait: (seconds: number) => Promise<void>;
  /** Ends the trouble: done while the recording goes on, in the order given. What gives none ends by itself. */
  readonly heal: (end: () => Promise<unknown> | undefined) => void;
  /** Ends what was begun, after all. */
  readonly later: (end: () => Promise<unknown> | undefined) => void;
};

/** The marks in a recording: from the first on the trouble is being ended, from the second on it is over. */
export const healing = 'healing';
export const healed = 'healed';
