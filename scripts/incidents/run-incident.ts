import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { createPoller } from '../../src/collector/poll/poller.ts';
import { openRecorder } from '../../src/collector/recording/recorder.ts';
import type { ClusterSample } from '../../src/model/sample/sample.ts';
import { startCluster } from '../../test/lab/cluster.ts';
import { startLoad } from '../../test/lab/load.ts';
import { eventually, sleep } from '../../test/lab/wait.ts';
import { privateWords } from '../recordings/private-words.ts';
import type { Expected } from './expected.ts';
import { healed, healing, type Play, type PlayStage } from './play.ts';
import { type Said, watchFor } from './watched.ts';

export type Outcome = Said & { readonly seconds: number | undefined };

/** Writes a second, unless a play has a load of its own. */
const gentle = 20;

const usual = { members: 3, version: '3.5', tls: 'none' } as const;

/** Plays one incident on a cluster of its own and says what was named; where `target` is given it is healed then, and the samples go there. */
export async function runIncident(expected: Expected, play: Play, target: string | undefined): Promise<Outcome> {
  const cluster = await startCluster({ names: ['cp-1', 'cp-2', 'cp-3'], ...usual, ...play.cluster });
  const directory = mkdtempSync(join(tmpdir(), 'etcdoc-incident-'));
  const file = join(directory, 'incident.ndjson');
  const ends: (() => Promise<unknown> | undefined)[] = [];
  const cures: typeof ends = [];
  const cure = async () => {
    for (let next = cures.shift(); next !== undefined; next = cures.shift()) await next();
  };
  const stage: PlayStage = {
    cluster,
    wait: (seconds) => sleep(seconds * 1000),
    heal: (end) => void cures.push(end),
    later: (end) => void ends.push(end),
  };
  const load = startLoad(cluster, { putsPerSecond: gentle, ...play.load, seconds: 600 });
  // A play that broke off is not healed in order, and its cluster must stop all the same.
  ends.push(
    () => load.stop(),
    () => cure().catch(() => undefined),
  );
  try {
    const more = (await play.prepare?.(stage)) ?? [];
    const endpoints = (await play.endpoints?.(stage)) ?? [...cluster.endpoints, ...more];
    const metricsUrls = (await play.pages?.(stage)) ?? [];
    const { tls } = cluster;
    const poller = createPoller(
      {
        endpoints,
        endpointsGiven: play.endpoints !== undefined,
        tls: { ...tls, insecureSkipVerify: false },
        dialTimeoutMs: 2_000,
        commandTimeoutMs: 5_000,
        metricsUrls,
        expand: true,
      },
      { intervalSeconds: play.intervalSeconds ?? 1 },
    );
    const recorder = openRecorder(file);
    const watched = watchFor(expected);
    let ending = false;
    const later: ClusterSample[] = [];
    let members = 0;
    const reading = (async () => {
      for await (const sample of poller) {
        recorder.write(sample);
        members = sample.members.length + sample.endpoints.length;
        if (ending) continue;
        if (play.judgedLater) later.push(sample);
        else watched.take(sample);
      }
    })();
    await eventually(() => members, { what: 'a first sample', timeoutMs: 20_000 });
    await sleep((play.calmSeconds ?? 6) * 1000);
    const began = Date.now();
    await play.begin(stage);
    const end = began + (play.seconds ?? 30) * 1000;
    const isOver = () => play.judgedLater || (expected.cause !== undefined && watched.said().namedAt !== undefined);
    while (Date.now() < end && !isOver()) await sleep(200);
    await sleep(3_000);
    if (target !== undefined) {
      ending = true;
      recorder.mark({ at: Date.now(), text: healing });
      await load.stop();
      await cure();
      recorder.mark({ at: Date.now(), text: healed });
      const putsPerSecond = Math.min(gentle, play.load?.putsPerSecond ?? gentle);
      const after = startLoad(cluster, { putsPerSecond, seconds: play.healedSeconds ?? 45 });
      await after.finished;
    }
    poller.close();
    await reading.finally(recorder.close);
    for (const sample of later) watched.take(sample);
    if (target !== undefined) save(file, target, [cluster.directory, directory]);
    const said = watched.said();
    return { ...said, seconds: said.namedAt === undefined ? undefined : Math.max(0, (said.namedAt - began) / 1000) };
  } finally {
    for (const end of ends.reverse()) await end();
    await cluster.stop();
    rmSync(directory, { recursive: true, force: true });
  }
}

function save(file: string, target: string, paths: readonly string[]): void {
  const text = readFileSync(file, 'utf8');
  const leaked = privateWords(paths).filter((word) => text.includes(word));
  if (leaked.length > 0) throw new Error(`the recording holds ${leaked.join(', ')}`);
  writeFileSync(target, gzipSync(text, { level: 9 }));
}
