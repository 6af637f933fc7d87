import { setTimeout as sleep } from 'node:timers/promises';
import {
  type DeferredRequests,
  runDeferredReads,
  runUnlessHung,
  startMonitoring,
} from '../system/guarded-fs/deferred-fs.ts';
import { describeFileError } from '../system/input/input-error.ts';
import { readSmallText } from '../system/input/text.ts';
import { repeatEvery } from '../system/repeat.ts';
import { fingerprintFiles } from '../system/watched-files.ts';
import { errorMessage } from '../text/errors.ts';
import type { DaemonComponents } from './assembly.ts';
import { type ConfigChanges, diffConfigs, mergeReloadable, toDaemonSettings } from './configuration.ts';

/** Returns a function that reloads the configuration and logs the result. An invalid one changes nothing. */
export function createReloader(components: DaemonComponents): (reason: string) => void {
  const { daemon, log } = components;
  return coalesceCalls(async (reason) => {
    // A session defers reads only after its first sample. After a reload, that sample must not block either.
    startMonitoring();
    try {
      const changes = await applyConfig(components);
      daemon.counters.countReload('ok');
      const level = changes.deferred.length > 0 ? 'warn' : 'info';
      log.message(level, 'ETCD_CONFIG', `configuration reloaded (${reason}): ${describeChanges(changes)}`);
    } catch (error) {
      daemon.counters.countReload('failed');
      const message = `reload failed, the old configuration stays in use (${reason}): ${errorMessage(error)}`;
      log.message('error', 'ETCD_CONFIG', message);
    }
  });
}

async function applyConfig(components: DaemonComponents): Promise<ConfigChanges> {
  const { active, daemon, outputs, sessions } = components;
  const next = await active.configuration.reload();
  const { intervalSeconds } = next.settings;
  const changes = diffConfigs(active.configuration, next);
  const { applied } = changes;
  // Open the new feed and outputs before closing the old ones, which stay in use on failure.
  const feed = applied.includes('connection') || applied.includes('backups') ? await next.openFeed() : undefined;
  try {
    if (applied.includes('outputs')) await runDeferredReads(() => outputs.open(next.outputs, daemon.state));
  } catch (error) {
    feed?.close();
    throw error;
  }
  active.configuration = mergeReloadable(active.configuration, next);
  await daemon.reconfigure(toDaemonSettings(active.configuration));
  if (feed) {
    if (applied.includes('connection')) daemon.resetLocalId();
    sessions.replaceWith(async () => feed);
  } else if (applied.includes('interval')) sessions.setInterval(intervalSeconds);
  return changes;
}

function describeChanges({ applied, deferred }: ConfigChanges): string {
  const summary = applied.length > 0 ? `applied: ${applied.join(', ')}` : 'no reloadable setting changed';
  return deferred.length > 0 ? `${summary}; needs a restart: ${deferred.join(', ')}` : summary;
}

/** Serializes calls to `work`. All calls that arrive during a run are coalesced into one more run. */
export function coalesceCalls(work: (reason: string) => Promise<void>): (reason: string) => void {
  let busy = false;
  let queued: string | undefined;
  const run = async (reason: string) => {
    if (busy) {
      queued = reason;
      return;
    }
    busy = true;
    await work(reason);
    busy = false;
    const next = queued;
    queued = undefined;
    if (next !== undefined) void run(next);
  };
  return (reason) => void run(reason);
}

/** Reads the files now. `start` calls `onChange` when their content changes, and returns a function that stops it. */
export function watchConfig(files: readonly string[]) {
  const read = () => files.map(readOrError).join('\0');
  let reported = read();
  let lastFingerprint: string | undefined;
  const requests: DeferredRequests = new Map();
  const hasChanged = async (settleMs: number): Promise<boolean> => {
    const fingerprint = await runUnlessHung(() => fingerprintFiles(files), requests);
    if (fingerprint === lastFingerprint) return false;
    // Two reads must agree, because timestamps are coarse and the file could be half written or briefly missing.
    const content = await runUnlessHung(read);
    await sleep(settleMs);
    if (content !== (await runUnlessHung(read))) return false;
    lastFingerprint = fingerprint;
    if (content === reported) return false;
    reported = content;
    return true;
  };
  const start = (intervalMs: number, onChange: () => void): (() => void) => {
    const check = coalesceCalls(async () => {
      if (await hasChanged(Math.min(intervalMs, 1000)).catch(() => false)) onChange();
    });
    return repeatEvery(intervalMs, () => check('the timer'));
  };
  return { start };
}

function readOrError(file: string): string {
  try {
    return `+${readSmallText(file)}`;
  } catch (error) {
    return `-${describeFileError(error)}`;
  }
}
