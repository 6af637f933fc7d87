import { lockKeyName } from '../../model/maintenance/lock.ts';
import type { LeaseClock, MaintenanceLock } from '../../model/sample/lock-sample.ts';
import { tryParseJson } from '../../util/json.ts';
import { shorten } from '../../util/shorten.ts';
import { maxDateMs } from '../../util/time.ts';
import type { KeyWithValue } from './grpc/etcd-client.ts';

export const lockKey = new TextEncoder().encode(lockKeyName);

export const encodeLock = (lock: MaintenanceLock): Uint8Array => new TextEncoder().encode(JSON.stringify(lock));

/** Decodes the lock key. A value that another program wrote still locks the cluster. */
export function decodeLock({ value, lease }: Pick<KeyWithValue, 'value' | 'lease'>): MaintenanceLock {
  const fields: Record<string, unknown> = Object(tryParseJson(new TextDecoder().decode(value)));
  const { action, by, since, memberId, phase, expiresAt, term, restartAfter, raftIndex, version, leaseClock } = fields;
  return {
    action: toText(action) ?? 'maintenance',
    by: toText(by) ?? 'an unknown host',
    since: toTime(since) ?? 0,
    memberId: toText(memberId),
    phase: phase === 'running' || phase === 'prepared' ? phase : undefined,
    expiresAt: toTime(expiresAt),
    term: toCount(term),
    restartAfter: toTime(restartAfter),
    raftIndex: toCount(raftIndex),
    version: toText(version),
    leaseClock: toLeaseClock(Object(leaseClock)),
    isPermanent: lease === 0n || undefined,
  };
}

const toTime = (value: unknown): number | undefined =>
  typeof value === 'number' && Math.abs(value) <= maxDateMs ? value : undefined;

function toLeaseClock(fields: Record<string, unknown>): LeaseClock | undefined {
  const [ms, at] = [toTime(fields.ms), toTime(fields.at)];
  return ms === undefined || at === undefined ? undefined : { ms, at };
}

const toCount = (value: unknown): number | undefined =>
  typeof value === 'number' && Number.isSafeInteger(value) && value >= 0 ? value : undefined;

const toText = (value: unknown): string | undefined =>
  typeof value === 'string' && value !== '' ? shorten(value) : undefined;
