/**
 * The part of a public interface that users rely on, as a tree of string lists. The order within a list is ignored; use
 * `numberByPosition` if it matters.
 */
export type Contract = readonly string[] | { readonly [name: string]: Contract };

export const sortUnique = (words: Iterable<string>): readonly string[] => [...new Set(words)].sort();

/** Prefixes each word with its position, so that a moved column counts as removed. Appending is allowed. */
export const numberByPosition = (words: readonly string[]): readonly string[] =>
  words.map((word, at) => `${at + 1} ${word}`);

/** Lists the entries of `before` that are missing from `now`, each with its path. Additions are ignored. */
export function listRemoved(before: Contract, now: Contract | undefined, path = ''): readonly string[] {
  const under = (name: string) => (path === '' ? name : `${path} / ${name}`);
  if (isList(before)) {
    const left = new Set(now !== undefined && isList(now) ? now : []);
    return before.filter((word) => !left.has(word)).map(under);
  }
  return Object.entries(before).flatMap(([name, one]) =>
    listRemoved(one, now === undefined || isList(now) ? undefined : now[name], under(name)),
  );
}

/** Returns the list at `path`. Throws if the path does not exist. */
export function getListAt(contract: Contract | undefined, ...path: readonly string[]): readonly string[] {
  const [name, ...rest] = path;
  if (contract === undefined) throw new Error(`the contract has nothing at ${name ?? 'the end of the path'}`);
  if (isList(contract)) return contract;
  return getListAt(name === undefined ? undefined : contract[name], ...rest);
}

const isList = (one: Contract): one is readonly string[] => Array.isArray(one);
