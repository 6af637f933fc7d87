import { clamp } from '../../util/math.ts';
import { EtcdError } from './etcd-error.ts';
import { speaksTls } from './server-hello.ts';
import type { TlsMaterial, TlsStore } from './tls-store.ts';

/** Limits the connections that cannot succeed, because etcd logs each of them as a rejected client. */
export type RejectionBackoff = {
  /** Runs before each new connection. During a pause, it rejects with the last error. */
  readonly admit: (url: URL, signal: AbortSignal) => Promise<void>;
  /** Takes the result of each request. */
  readonly record: (url: URL, error?: EtcdError) => void;
};

/** Consecutive rejections by one server. Times are monotonic ms. */
type Rejections = {
  readonly tls: TlsMaterial;
  readonly since: number;
  count: number;
  pause?: { readonly until: number; readonly error: EtcdError };
};

/** A load balancer can lead the next attempt to another member. */
const attemptsBeforePause = 3;
/** The upper limit is also the delay until a repair on the server is seen. */
const pauseMs = { min: 4000, max: 20_000 };

/** New TLS files end a pause. */
export function createRejectionBackoff(store: TlsStore, dialTimeoutMs: number): RejectionBackoff {
  const byOrigin = new Map<string, Rejections>();
  const getRejections = ({ origin }: URL): Rejections =>
    byOrigin.getOrInsertComputed(origin, () => ({ tls: store.current(), since: performance.now(), count: 0 }));

  return {
    async admit(url, signal) {
      const tls = store.current();
      if (byOrigin.get(url.origin)?.tls !== tls) byOrigin.delete(url.origin);
      const { count = 0, pause } = byOrigin.get(url.origin) ?? {};
      if (pause !== undefined && performance.now() < pause.until) throw pause.error;
      const isSchemeInDoubt = count >= attemptsBeforePause || url.origin === tls.files.guessedEndpoint;
      if (url.protocol !== 'http:' || !isSchemeInDoubt) return;
      // A proxy also closes connections while etcd restarts, so only a TLS response starts a pause.
      if (!(await speaksTls(url, dialTimeoutMs, signal))) {
        byOrigin.delete(url.origin);
        return;
      }
      const error = new EtcdError('reset', `${url.host} requires TLS: try https://${url.host}`, { code: 'maybe-tls' });
      startPause(getRejections(url), error);
      throw error;
    },
    record(url, error) {
      if (error?.kind !== 'tls' && error?.errorCode !== 'maybe-tls') {
        if (byOrigin.size > 0) byOrigin.delete(url.origin);
        return;
      }
      const rejections = getRejections(url);
      if (error === rejections.pause?.error) return;
      rejections.count += 1;
      if (error.kind === 'tls' && rejections.count >= attemptsBeforePause) startPause(rejections, error);
    },
  };
}

function startPause(rejections: Rejections, error: EtcdError): void {
  const now = performance.now();
  rejections.pause = { until: now + clamp(2 * (now - rejections.since), pauseMs.min, pauseMs.max), error };
}
