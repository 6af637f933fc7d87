/** So many characters of entries wait at most. */
const mostHeld = 16_000_000;

/**
 * Finds the entries of the last `spanMs` of a log, whose end is known only when all is read. They wait in memory. Where they are too many, a
 * file is read once more; of a pipe the oldest count early, and `finish` says from when on.
 */
export function createLastPart<T>(spanMs: number, canReadAgain: boolean, take: (one: T) => void, drop: () => void) {
  // As text: its size is known, and it keeps no larger piece of the file in memory.
  let held: { readonly at: number; readonly text: string }[] = [];
  let [size, end, earliest] = [0, Number.NEGATIVE_INFINITY, Number.POSITIVE_INFINITY];
  let readsAgain = false;
  const release = (room: number) => {
    const before = held;
    held = [];
    size = before.reduce((sum, { at, text }) => sum + (at < end - spanMs ? 0 : text.length), 0);
    readsAgain = canReadAgain && room > 0 && size > room;
    if (readsAgain) return;
    for (const one of before)
      if (one.at < end - spanMs) drop();
      else if (size <= room) held.push(one);
      else {
        size -= one.text.length;
        earliest = Math.min(earliest, one.at);
        take(JSON.parse(one.text) as T);
      }
  };
  return {
    /** What has no time counts. */
    add(one: T, at: number | undefined): void {
      end = Math.max(end, at ?? end);
      if (readsAgain) return;
      const text = JSON.stringify(one);
      held.push({ at: at ?? Number.POSITIVE_INFINITY, text });
      size += text.length;
      if (size > mostHeld) release(mostHeld / 2);
    },
    /** With `readsAgain` nothing was taken. */
    finish(): { readonly end: number; readonly since: number; readonly readsAgain: boolean } {
      if (!readsAgain) release(0);
      return { end, since: Math.min(earliest, end - spanMs), readsAgain };
    },
  };
}
