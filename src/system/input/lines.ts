/** Whole lines that came together, without their line ends. */
export type Lines = {
  /** Of a line that is too long it has the beginning: one character more than `longest`. */
  readonly texts: readonly string[];
  /** Whether this is the one line after the last line end: it may be cut off. */
  readonly isUnended: boolean;
};

/** The lines of a text as `textOf` gives it. Holds no more than `longest` characters of one. */
export async function* linesOf(pieces: AsyncIterable<string>, longest: number): AsyncGenerator<Lines, void> {
  const bounded = (text: string) => (text.length > longest ? text.slice(0, longest + 1) : text);
  let rest = '';
  for await (const piece of pieces) {
    const texts = piece.split('\n');
    texts[0] = rest.length > longest ? rest : rest + texts[0];
    rest = bounded(texts.pop() ?? '');
    if (texts.length > 0) yield { texts: texts.map(bounded), isUnended: false };
  }
  if (rest !== '') yield { texts: [rest], isUnended: true };
}
