/** Unlike `[value].flat()`, this does not copy a list. */
export const toList = <T>(value: T | readonly T[]): readonly T[] => (Array.isArray(value) ? value : [value as T]);
