import { lockKeyName } from '../../model/maintenance/lock.ts';
import type { MaintenanceLock } from '../../model/sample/sample.ts';
import { shorten } from '../../text/shorten.ts';
import { tryParseJson } from '../../util/json.ts';
import { maxDateMs } from '../../util/time.ts';
import type { KeyWithValue } from './grpc/etcd-client.ts';

export const lockKey = new TextEncoder().encode(lockKeyName);

export const encodeLock = (lock: MaintenanceLock): Uint8Array => new TextEncoder().encode(JSON.stringify(lock));

/** Decodes the lock key. A value that another program wrote still locks the cluster. */
export function decodeLock({ value, lease }: Pick<KeyWithValue, 'value' | 'lease'>): MaintenanceLock {
  const fields: Record<string, unknown> = Object(tryParseJson(new TextDecoder().decode(value)));
  const { action, by, since, memberId, phase, expiresAt, restartAfter } = fields;
  return {
    action: toText(action) ?? 'maintenance',
    by: toText(by) ?? 'an unknown host',
    since: toTime(since) ?? 0,
    memberId: toText(memberId),
    phase: phase === 'running' || phase === 'prepared' ? phase : undefined,
    expiresAt: toTime(expiresAt),
    restartAfter: toTime(restartAfter),
    isPermanent: lease === 0n || undefined,
  };
}

const toTime = (value: unknown): number | undefined =>
  typeof value === 'number' && Math.abs(value) <= maxDateMs ? value : undefined;

const toText = (value: unknown): string | undefined =>
  typeof value === 'string' && value !== '' ? shorten(value) : undefined;
