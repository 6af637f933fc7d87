import { setTimeout as wait } from 'node:timers/promises';

/** The member is left alone three times as long as it has worked. */
const restPerWork = 3;
const restMs = { least: 5, most: 1000 };

/** Gives what makes calls with pauses between them. What the quickest call took is the way there and back, and no work of the member. */
export function createPace(): <Answer>(call: () => Promise<Answer>) => Promise<Answer> {
  let quickest = Number.POSITIVE_INFINITY;
  let owed = 0;
  return async (call) => {
    if (owed >= restMs.least) {
      await wait(Math.min(owed, restMs.most));
      owed = 0;
    }
    const start = performance.now();
    try {
      return await call();
    } finally {
      const took = performance.now() - start;
      quickest = Math.min(quickest, took);
      owed += restPerWork * (took - quickest);
    }
  };
}
