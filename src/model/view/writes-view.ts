import { otherNamespaces } from '../sample/writes-sample.ts';
/** Write statistics from one member's WAL. */
export type WritesView = {
  readonly memberId?: string | undefined;
  /** How many seconds of the window are covered. 0 means that there is no data yet. */
  readonly seconds: number;
  /** The heaviest first. */
  readonly writers: readonly WriterView[];
  /** Writes that are not attributed to a listed writer. */
  readonly others: WriteRates;
  readonly total: WriteRates;
  /** Set if etcd rejects many of these proposals, so that they are only attempts. */
  readonly isRejected?: boolean | undefined;
  /** The reason why the data is missing or incomplete. */
  readonly problem?: string | undefined;
};

/** Writes include deletes. Bytes are measured in the WAL. */
export type WriteRates = {
  readonly writesPerSecond: number;
  readonly deletesPerSecond: number;
  readonly bytesPerSecond: number;
};

/** One writer's writes to one resource. */
export type WriterView = WriteRates & {
  readonly resource: string;
  /** The part of `resource` that can leave the host, if that is not all of it. */
  readonly publicResource?: string | undefined;
  /** The field manager or etcd user. Undefined if unknown, as for deletes. */
  readonly writer?: string | undefined;
  /** The controller that owns the objects, or its kind. */
  readonly owner?: string | undefined;
  /** The heaviest first. Empty for cluster-scoped objects. */
  readonly namespaces: readonly string[];
  /** The fraction of all writes, from 0 to 1. */
  readonly share: number;
  /** The write rate in the latest sample, or 0 if the writer has stopped. */
  readonly nowPerSecond: number;
  /** The number of distinct objects written per sample, as far as they are tracked. */
  readonly objects: number;
  /** The most written keys. Samples hold only some keys, so the rates are lower bounds unless `exact` is set. */
  readonly keys: readonly KeyRates[];
  readonly exact: boolean;
  /** Set if all figures come from a sample of the writes. */
  readonly isEstimate?: true;
};

export type KeyRates = { readonly key: string; readonly writesPerSecond: number; readonly bytesPerSecond: number };

/** "configmaps in ci", "configmaps in ci and web", "pods in 8 namespaces", "pods, deleted" */
export function describeWriteTarget({ resource, namespaces, deletesPerSecond, writesPerSecond }: WriterView): string {
  const isDeleted = deletesPerSecond > writesPerSecond / 2;
  if (namespaces.length === 0) return isDeleted ? `${resource}, deleted` : resource;
  const label = isDeleted ? `${resource}, deleted,` : resource;
  if (namespaces.includes(otherNamespaces)) return `${label} in ${namespaces.length} or more namespaces`;
  return `${label} in ${namespaces.length > 2 ? `${namespaces.length} namespaces` : namespaces.join(' and ')}`;
}
