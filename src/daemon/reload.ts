import { whyUnread } from '../system/input/input-error.ts';
import { readSmallText } from '../system/input/small-file.ts';
import { repeatEvery } from '../system/repeat.ts';
import { fingerprints } from '../system/watched-files.ts';
import { errorMessage } from '../text/errors.ts';
import type { Assembly } from './assembly.ts';
import { type Changes, type Configuration, changesBetween, daemonSettings, takenOver } from './configuration.ts';

/** Returns what reads the configuration again and puts the changes in force. One that cannot be used changes nothing. Both are logged. */
export function reloading(read: () => Promise<Configuration>, assembly: Assembly): (why: string) => void {
  const { daemon, log } = assembly;
  return oneAtATime(async (why) => {
    try {
      const changes = await replaceConfiguration(read, assembly);
      daemon.counters.reload('ok');
      const level = changes.later.length > 0 ? 'warn' : 'info';
      log.message(level, 'ETCD_CONFIG', `configuration reloaded (${why}): ${sentenceOf(changes)}`);
    } catch (error) {
      daemon.counters.reload('failed');
      log.message(
        'error',
        'ETCD_CONFIG',
        `reload failed, the old configuration stays in use (${why}): ${errorMessage(error)}`,
      );
    }
  });
}

async function replaceConfiguration(read: () => Promise<Configuration>, assembly: Assembly): Promise<Changes> {
  const { inForce, daemon, outputs, sessions } = assembly;
  const fresh = await read();
  const { intervalSeconds } = fresh.settings;
  const changes = changesBetween(inForce.configuration, fresh);
  const { now } = changes;
  // Everything new is opened before anything old is closed: if it cannot be opened, the old one stays.
  const feed = now.includes('connection') ? await fresh.open() : undefined;
  try {
    if (now.includes('outputs')) outputs.open(fresh.outputs, daemon.state);
  } catch (error) {
    feed?.close();
    throw error;
  }
  inForce.configuration = takenOver(inForce.configuration, fresh);
  daemon.reconfigure(daemonSettings(inForce.configuration));
  if (feed) {
    daemon.forgetLocal();
    sessions.replaceWith(async () => feed);
  } else if (now.includes('interval')) sessions.setInterval(intervalSeconds);
  return changes;
}

function sentenceOf({ now, later }: Changes): string {
  const taken = now.length > 0 ? `applied: ${now.join(', ')}` : 'no reloadable setting changed';
  return later.length > 0 ? `${taken}; needs a restart: ${later.join(', ')}` : taken;
}

/** Runs `work` for one call at a time. All calls that come meanwhile lead to one more run. */
export function oneAtATime(work: (why: string) => Promise<void>): (why: string) => void {
  let busy = false;
  let again: string | undefined;
  const run = async (why: string) => {
    if (busy) {
      again = why;
      return;
    }
    busy = true;
    await work(why);
    busy = false;
    const next = again;
    again = undefined;
    if (next !== undefined) void run(next);
  };
  return (why) => void run(why);
}

/** Calls `changed` when the content of one of the files has changed, also behind a link; returns what ends that. */
export function watchConfig(files: readonly string[], changed: () => void, everyMs = 1000): () => void {
  const read = () => files.map(contentOf).join('\0');
  let lastPrint = fingerprints(files);
  let known = read();
  let seen = known;
  let isSteady = false;
  return repeatEvery(everyMs, () => {
    const print = fingerprints(files);
    // Timestamps are coarse, so the files are read until two reads agree.
    if (isSteady && print === lastPrint) return;
    const now = read();
    // A file that is half written, or missing while it is replaced, looks different the next time.
    const isSame = now === seen;
    isSteady = isSame && print === lastPrint;
    lastPrint = print;
    seen = now;
    if (!isSame || now === known) return;
    known = now;
    changed();
  });
}

function contentOf(file: string): string {
  try {
    return `+${readSmallText(file)}`;
  } catch (error) {
    return `-${whyUnread(error)}`;
  }
}
