/** Who writes, as the log of one member says. */
export type WritesView = {
  /** The member whose log it is. */
  readonly memberId?: string | undefined;
  /** How many seconds of the window it covers; 0 when there is nothing to tell yet. */
  readonly seconds: number;
  /** The heaviest first. */
  readonly writers: readonly WriterView[];
  /** Those that are not told apart. */
  readonly others: WriteRates;
  readonly total: WriteRates;
  /** Why nothing is known, or less than all. */
  readonly problem?: string | undefined;
};

/** Puts and deletes, deletes alone, and the bytes that they take in the log. */
export type WriteRates = {
  readonly writesPerSecond: number;
  readonly deletesPerSecond: number;
  readonly bytesPerSecond: number;
};

/** What one writer does to one resource. */
export type WriterView = WriteRates & {
  readonly resource: string;
  /** The field manager, or the user of etcd; undefined when it is not known, as with deletes. */
  readonly writer?: string | undefined;
  /** What controls the objects, or its kind. */
  readonly owner?: string | undefined;
  /** Where the objects are, the heaviest namespace first; empty for those of the whole cluster. */
  readonly namespaces: readonly string[];
  /** Its part of all writes, from 0 to 1. */
  readonly share: number;
  /** The writes per second of the last sample: 0 when it has stopped. */
  readonly nowPerSecond: number;
  /** How many objects it writes in the time of one sample, as far as they are told apart. */
  readonly objects: number;
  /** The keys written most. Samples hold only some of them, so that the rates are the least that they can be unless `exact`. */
  readonly keys: readonly KeyRates[];
  readonly exact: boolean;
};

export type KeyRates = { readonly key: string; readonly writesPerSecond: number; readonly bytesPerSecond: number };

/** "configmaps in ci", "configmaps in ci and web", "pods in 8 namespaces", "pods, deleted" */
export function whatIsWritten({ resource, namespaces, ...rates }: WriterView): string {
  const isDeleted = rates.deletesPerSecond > rates.writesPerSecond / 2;
  if (namespaces.length === 0) return isDeleted ? `${resource}, deleted` : resource;
  const what = isDeleted ? `${resource}, deleted,` : resource;
  return `${what} in ${namespaces.length > 2 ? `${namespaces.length} namespaces` : namespaces.join(' and ')}`;
}
