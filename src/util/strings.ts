/** Returns the candidate most similar to `word`, or undefined if none is similar enough. */
export function findClosestMatch(word: string, candidates: readonly string[]): string | undefined {
  const completions = word.length >= 3 ? candidates.filter((candidate) => candidate.startsWith(word)) : [];
  if (completions.length === 1) return completions[0];
  let best: string | undefined;
  let minDistance = Math.max(2, Math.ceil(word.length / 3)) + 1;
  for (const candidate of candidates) {
    const distance = computeEditDistance(word.toLowerCase(), candidate.toLowerCase());
    if (distance < minDistance) [best, minDistance] = [candidate, distance];
  }
  return best;
}

/** Returns the end of an error message: "did you mean ...?", or the list of valid values. */
export function suggestValue(word: string, candidates: readonly string[]): string {
  const closest = findClosestMatch(word, candidates);
  return closest === undefined ? `valid values are ${candidates.join(', ')}` : `did you mean ${closest}?`;
}

function computeEditDistance(from: string, to: string): number {
  let row = Array.from({ length: to.length + 1 }, (_, index) => index);
  for (let i = 1; i <= from.length; i += 1) {
    const next = [i];
    for (let j = 1; j <= to.length; j += 1) {
      const substituted = (row[j - 1] ?? 0) + (from[i - 1] === to[j - 1] ? 0 : 1);
      next.push(Math.min(substituted, (row[j] ?? 0) + 1, (next[j - 1] ?? 0) + 1));
    }
    row = next;
  }
  return row[to.length] ?? 0;
}

/** Uppercases the first letter, unless the text begins with one of `names`. */
export function capitalize(text: string, names: readonly string[] = []): string {
  const isName = names.some((name) => name !== '' && text.startsWith(name) && !isWordChar(text.charAt(name.length)));
  return isName ? text : text.charAt(0).toUpperCase() + text.slice(1);
}

const isWordChar = (letter: string): boolean => /[\p{L}\p{N}_-]/u.test(letter);

/** Joins the first `max` texts and counts the rest: "a, b and 3 more". */
export function joinFirstFew(texts: readonly string[], max: number, separator = ', '): string {
  const rest = texts.length - max;
  return `${texts.slice(0, max).join(separator)}${rest > 0 ? ` and ${rest} more` : ''}`;
}

/** Quotes a POSIX shell argument if necessary. */
export function quoteShellArg(text: string): string {
  return /^[\w@%+=:,./-]*$/.test(text) ? text : `'${text.replaceAll("'", "'\\''")}'`;
}
