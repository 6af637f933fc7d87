import type { LabCluster } from '../../test/lab/lab-cluster.ts';
import type { LoadOptions } from '../../test/lab/load.ts';
import type { ClusterOptions } from '../../test/lab/options.ts';

/** A state of a cluster that line 1 of the screen has to tell. */
export type State = {
  readonly words: string;
  /** Three members of 3.5 without TLS, but for this. */
  readonly cluster?: ClusterOptions;
  /** 20 writes and 40 reads a second, but for this. */
  readonly load?: Omit<LoadOptions, 'seconds'>;
  /** Whether a person finds it so: etcdoc is started when the fault is there. */
  readonly isFound?: true;
  /** Makes the fault; it is there when this resolves. */
  readonly begin: (cluster: LabCluster) => Promise<Fault>;
};

export type Fault = {
  /** What the headline must contain while it lasts, the badge's word included. */
  readonly headline: RegExp;
  /** What the person gives who finds it so; the first member unless given. */
  readonly endpoints?: readonly string[];
  /** Variables of that person's shell. */
  readonly env?: Readonly<Record<string, string>>;
  /** Ends it; it is over when this resolves. */
  readonly heal: () => Promise<void>;
  /** Ends what was started beside the cluster, when nobody looks any more. */
  readonly close?: () => Promise<void>;
};
