import { startLoad } from '../../lab/clients/load.ts';
import type { LabCluster } from '../../lab/cluster/lab-cluster.ts';
import type { Incident } from '../../lab/faults/catalogue.ts';
import {
  createCauseTracker,
  type Detection,
  recoveryEndMark,
  recoveryStartMark,
} from '../../lab/faults/cause-tracker.ts';
import { defaultSettleSeconds, injectFault, startFaultCluster } from '../../lab/faults/fault.ts';
import { eventually, sleep } from '../../lab/wait.ts';
import type { ClusterSample } from '../../src/model/sample/sample.ts';
import { startRecording } from '../recordings/recorder.ts';

type Outcome = Detection & { readonly seconds: number | undefined };

const defaultPutsPerSecond = 20;

/** Runs one incident on a new cluster. With a `target` file, also records the recovery and saves the samples. */
export async function runIncident(incident: Incident, target: string | undefined): Promise<Outcome> {
  const { expected, isPreexisting, timing = {} } = incident;
  const { baselineSeconds = isPreexisting ? 0 : 6, watchSeconds = expected.cause === undefined ? 20 : 60 } = timing;
  await using cleanup = new AsyncDisposableStack();
  const cluster = await startFaultCluster(incident);
  cleanup.defer(cluster.stop);
  const load = startLoad(cluster, { putsPerSecond: defaultPutsPerSecond, ...incident.load, seconds: 600 });
  cleanup.defer(load.stop);
  let isRecovering = false;
  const inject = async () => {
    const active = await injectFault(incident, cluster);
    cleanup.defer(active.close);
    // Recovery also stops the clients and tracers that the fault started. Its failure must not hide the outcome.
    cleanup.defer(() => (isRecovering ? undefined : active.recover().catch(() => undefined)));
    return active;
  };

  const preexisting = isPreexisting ? await inject() : undefined;
  const tracker = createCauseTracker(expected);
  const deferred: ClusterSample[] = [];
  let hasSample = false;
  const recording = startRecording(cluster, {
    endpoints: preexisting?.endpoints ?? [...cluster.endpoints],
    hasExplicitEndpoints: preexisting?.endpoints !== undefined,
    metricsUrls: preexisting?.metricsUrls,
    intervalSeconds: timing.intervalSeconds,
    onSample: (sample) => {
      hasSample = true;
      if (isRecovering) return;
      // The peer proxies run in this process, so evaluating samples now would add latency to their links.
      if (cluster.links !== undefined) deferred.push(sample);
      else tracker.push(sample);
    },
  });
  cleanup.defer(recording.stop);
  await eventually(() => hasSample, { label: 'a first sample', timeoutMs: 20_000 });
  await sleep(baselineSeconds * 1000);

  const injectedAt = Date.now();
  const active = preexisting ?? (await inject());
  const deadline = Date.now() + watchSeconds * 1000;
  while (Date.now() < deadline && tracker.getDetection().detectedAt === undefined) await sleep(200);
  await sleep((timing.lastingSeconds ?? 3) * 1000);

  if (target !== undefined) {
    isRecovering = true;
    recording.mark(recoveryStartMark);
    await load.stop();
    await active.recover();
    recording.mark(recoveryEndMark);
    await runRecoveredLoad(cluster, incident);
  }
  await recording.stop();
  if (target !== undefined) recording.save(target);
  for (const sample of deferred) tracker.push(sample);
  const detection = tracker.getDetection();
  return { ...detection, seconds: detection.detectedAt && Math.max(0, (detection.detectedAt - injectedAt) / 1000) };
}

function runRecoveredLoad(cluster: LabCluster, { expected, load, timing }: Incident): Promise<void> {
  const putsPerSecond = Math.min(defaultPutsPerSecond, load?.putsPerSecond ?? defaultPutsPerSecond);
  const seconds = timing?.recoveredSeconds ?? (expected.settleSeconds ?? defaultSettleSeconds) + 25;
  return startLoad(cluster, { putsPerSecond, seconds }).finished;
}
