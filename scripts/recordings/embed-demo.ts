import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { brotliCompressSync } from 'node:zlib';
import { listPrivateStrings } from '../../lab/files/private-strings.ts';
import { readSamples } from '../../src/collector/recording/read-samples.ts';
import { formatRecording } from '../../src/collector/recording/recorder.ts';
import { defaultWindowSeconds } from '../../src/model/core/option-values.ts';
import { createMonitor } from '../../src/model/monitor.ts';
import type { ClusterSample } from '../../src/model/sample/sample.ts';
import { getRecordingFile, readMomentTimes } from '../picture/record-scenes.ts';
import { demoScript } from './demo-script.ts';

/** Converts the run in `directory` to the file that the program embeds. Throws if the run is not fit to publish. */
export async function embedDemo(directory: string, target: string): Promise<void> {
  const samples = await Array.fromAsync(readSamples(getRecordingFile(demoScript, directory)), removeHostDetails);
  const text = formatRecording(samples);
  const leaked = [...listPrivateStrings(), 'etcdoc-lab'].filter((word) => text.includes(word));
  if (leaked.length > 0) throw new Error(`the recording contains ${leaked.join(', ')}`);
  const noise = listUnstagedIncidents(samples);
  if (noise.length > 0) throw new Error(`the recording shows ${noise.join(', ')}: record it again on an idle machine`);
  const moments = Object.fromEntries(
    Object.entries(readMomentTimes(demoScript, directory)).map(([name, at = 0]) => [
      name,
      samples.findLast((sample) => sample.at <= at)?.at,
    ]),
  );
  moments.end = samples.at(-1)?.at;
  mkdirSync(dirname(target), { recursive: true });
  const brotli = brotliCompressSync(text).toString('base64');
  writeFileSync(target, `${JSON.stringify({ moments, brotli }, undefined, 2)}\n`);
}

/** Keeps what etcd reported and what its WAL holds. The rest describes the recording machine and its files. */
function removeHostDetails({ certificates: _, members, ...sample }: ClusterSample): ClusterSample {
  return { ...sample, members: members.map(({ host: _host, peerTls: _peerTls, ...member }) => member) };
}

function listUnstagedIncidents(samples: readonly ClusterSample[]): string[] {
  const monitor = createMonitor({ windowSeconds: defaultWindowSeconds });
  for (const sample of samples) monitor.push(sample);
  return (monitor.latest?.timeline ?? [])
    .filter(({ kind, cause }) => kind === 'incident' && cause !== 'slow-disk' && cause !== 'runaway-writer')
    .map(({ short }) => `"${short}"`);
}
