import type { Session } from '../../loop/session.ts';

/** Tracks a replay while it fast-forwards to `--at`. */
export type Seek = {
  /** The time to reach. It is undefined once it is reached. */
  readonly target: () => number | undefined;
  readonly finish: () => void;
  /** Subscribes to the session. While seeking, the listener is called only often enough for a progress line. */
  readonly subscribe: (session: Session, listener: () => void) => () => void;
};

const progressMs = 250;

export function createSeek(at: number | undefined): Seek {
  let target = at;
  const listeners = new Set<() => void>();
  return {
    target: () => target,
    finish() {
      target = undefined;
      for (const listener of listeners) listener();
    },
    subscribe(session, listener) {
      let shownAt = Number.NEGATIVE_INFINITY;
      listeners.add(listener);
      const unsubscribe = session.subscribe(() => {
        if (target !== undefined && !session.ended() && performance.now() - shownAt < progressMs) return;
        shownAt = performance.now();
        listener();
      });
      return () => {
        listeners.delete(listener);
        unsubscribe();
      };
    },
  };
}
