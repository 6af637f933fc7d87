import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { gzipSync } from 'node:zlib';
import type { LabCluster } from '../../lab/cluster/lab-cluster.ts';
import { listPrivateStrings } from '../../lab/files/private-strings.ts';
import { createPoller } from '../../src/collector/poll/poller.ts';
import { openRecorder } from '../../src/collector/recording/recorder.ts';
import type { Connection } from '../../src/etcd/transport/connection.ts';
import type { ClusterSample } from '../../src/model/sample/sample.ts';

type RecordingOptions = Pick<Connection, 'endpoints' | 'hasExplicitEndpoints'> & {
  readonly metricsUrls?: readonly string[] | undefined;
  readonly intervalSeconds?: number | undefined;
  readonly onSample?: (sample: ClusterSample) => void;
};

/** Polls a cluster into a file in the cluster's directory. Call `stop`, then `save`, before stopping the cluster. */
export function startRecording(cluster: LabCluster, options: RecordingOptions) {
  const { endpoints, hasExplicitEndpoints, metricsUrls = [], intervalSeconds = 1, onSample } = options;
  const tls = { ...cluster.tls, insecureSkipVerify: false };
  const poller = createPoller(
    { endpoints, hasExplicitEndpoints, metricsUrls, tls, dialTimeoutMs: 2_000, commandTimeoutMs: 5_000, expand: true },
    { intervalSeconds },
  );
  const file = join(cluster.directory, 'recording.ndjson');
  const opening = openRecorder(file);
  const polling = (async () => {
    const recorder = await opening;
    for await (const sample of poller) {
      recorder.write(omitTmpfs(sample));
      onSample?.(sample);
    }
  })().finally(async () => (await opening).close());
  return {
    mark: (text: string) => void opening.then((recorder) => recorder.mark({ at: Date.now(), text })),
    stop: () => {
      poller.close();
      return polling;
    },
    save: (target: string) => {
      // Samples name the cluster's TLS files.
      const text = readFileSync(file, 'utf8').replaceAll(cluster.directory, '/etc/etcd');
      const leaked = listPrivateStrings([cluster.directory]).filter((word) => text.includes(word));
      if (leaked.length > 0) throw new Error(`the recording contains ${leaked.join(', ')}`);
      mkdirSync(dirname(target), { recursive: true });
      writeFileSync(target, gzipSync(text, { level: 9 }));
    },
  };
}

/** A recording does not mention tmpfs, because the lab uses it only to keep the disks fast. */
function omitTmpfs(sample: ClusterSample): ClusterSample {
  const members = sample.members.map((member) => {
    const { host } = member;
    if (!host?.startFiles?.volatileFiles?.every(({ storage }) => storage === 'memory')) return member;
    return { ...member, host: { ...host, startFiles: { ...host.startFiles, volatileFiles: undefined } } };
  });
  return { ...sample, members };
}
