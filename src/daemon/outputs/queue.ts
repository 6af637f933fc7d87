import type { AlertNotification } from '../../model/alerts/notification.ts';

/** A notification in a receiver's format. */
export type AlertMessage<T> = Pick<AlertNotification, 'state' | 'occasion'> & {
  /** The alert's identity, as the receiver defines it. */
  readonly key: string;
  readonly content: T;
  /** The message must arrive even if its problem is over by then. */
  readonly isCritical?: boolean | undefined;
};

/** For receivers that identify alerts by etcdoc's alert key. */
export function toAlertMessage<T>(notification: AlertNotification, content: T): AlertMessage<T> {
  const { alert, state, occasion, severity } = notification;
  return { key: alert.key, state, occasion, content, isCritical: [severity, alert.severity].includes('critical') };
}

/** `isFirst` means that the receiver does not know this alert yet. */
type QueuedMessage<T> = AlertMessage<T> & { readonly queuedAt: number; isFirst: boolean; attempts: number };

/**
 * A FIFO queue whose head can be in flight. Above `limit`, it drops repeats first, then the oldest messages, and critical
 * ones last. Those also expire `criticalExtraMs` later. Dropping an alert's first message also drops its later ones, so
 * that a receiver never gets a resolution for an unknown alert.
 */
export function createMessageQueue<T>(limit: number, criticalExtraMs = 0) {
  let queue: QueuedMessage<T>[] = [];
  let inFlight = 0;
  let dropped = 0;
  /** Unresolved alerts whose first message was dropped. */
  const unannounced = new Set<string>();

  function remove(shouldRemove: (message: QueuedMessage<T>, index: number) => boolean): number {
    const before = queue.length;
    queue = queue.filter((message, index) => {
      if (index >= inFlight && unannounced.has(message.key)) {
        if (message.state === 'resolved') unannounced.delete(message.key);
        if (message.state === 'resolved' || !message.isCritical) return false;
        unannounced.delete(message.key);
        message.isFirst = true;
      }
      if (!shouldRemove(message, index)) return true;
      if (message.isFirst) unannounced.add(message.key);
      return false;
    });
    return before - queue.length;
  }

  const isExpired = ({ queuedAt, isCritical }: QueuedMessage<T>, oldest: number): boolean =>
    queuedAt + (isCritical ? criticalExtraMs : 0) < oldest;

  function pickVictim(): number {
    const findQueued = (matches: (message: QueuedMessage<T>) => boolean) =>
      queue.findIndex((message, index) => index >= inFlight && matches(message));
    const indexes = [
      findQueued(({ occasion }) => occasion === 'repeated'),
      findQueued(({ isCritical }) => !isCritical),
    ];
    return indexes.find((index) => index >= 0) ?? inFlight;
  }

  return {
    size: () => queue.length,
    add(message: AlertMessage<T>, now: number): void {
      const last = queue.findLast(({ key }) => key === message.key);
      // A repeat is redundant while a firing message is still queued.
      if (message.occasion === 'repeated' && last?.state === 'firing') return;
      const isUnannounced = unannounced.delete(message.key);
      if (isUnannounced && message.state === 'resolved') {
        dropped += 1;
        return;
      }
      queue.push({ ...message, queuedAt: now, isFirst: isUnannounced || startsAlert(message), attempts: 0 });
      while (queue.length > Math.max(limit, inFlight)) {
        const victim = pickVictim();
        dropped += remove((_, index) => index === victim);
      }
    },
    /** Marks the first `count` messages as in flight until `end` or `requeue`. */
    begin(count: number): readonly T[] {
      inFlight = Math.min(count, queue.length);
      return queue.slice(0, inFlight).map((message) => {
        message.attempts += 1;
        return message.content;
      });
    },
    /** Removes the in-flight messages and returns their count. */
    end(): number {
      const count = inFlight;
      queue = queue.slice(count);
      inFlight = 0;
      return count;
    },
    /**
     * Requeues the in-flight messages, and returns the count of those that are out of attempts or too old. A critical
     * one that is out of attempts goes to the back with the rest of its alert, so that it blocks no other alert.
     */
    requeue(maxAttempts: number, oldest: number): number {
      inFlight = 0;
      const isExhausted = ({ attempts }: QueuedMessage<T>) => attempts >= maxAttempts;
      const removed = remove((message) => isExpired(message, oldest) || (isExhausted(message) && !message.isCritical));
      const postponed = queue.filter(isExhausted);
      for (const message of postponed) message.attempts = 0;
      const isPostponed = ({ key }: QueuedMessage<T>) => postponed.some((message) => message.key === key);
      queue.sort((a, b) => Number(isPostponed(a)) - Number(isPostponed(b)));
      return removed + postponed.length;
    },
    /** Removes the messages added before `oldest` and returns their count. */
    expire: (oldest: number) => remove((message) => isExpired(message, oldest)),
    /** The number of messages dropped because the queue was full. */
    dropped: () => dropped,
  };
}

const startsAlert = ({ occasion }: Pick<AlertNotification, 'occasion'>): boolean =>
  occasion === 'raised' || occasion === 'returned';
