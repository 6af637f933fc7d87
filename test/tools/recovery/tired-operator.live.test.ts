// @module-tag safety

import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { startMachines } from '../../../lab/hosts/machines.ts';
import { generateScenario, type Scenario } from '../../../lab/seeded-scenario.ts';
import { causeOutage } from './outage.ts';
import { createReferee } from './referee.ts';
import { createTiredOperator } from './tired-operator.ts';

// ETCDOC_TEST_RUNS=50 runs 50 seeds from ETCDOC_TEST_SEED on, five at a time unless --maxConcurrency is given.
// A seed fixes the choices but not etcd's timing, so reruns can differ. ETCDOC_TEST_TRACE=1 prints all traces.
const { seed: firstSeed = 1 } = fc.readConfigureGlobal();
const runs = Number(process.env.ETCDOC_TEST_RUNS || 3);
const scenarios = Array.from({ length: runs }, (_, index) => generateScenario(firstSeed + index));

describe.concurrent('a tired operator', () => {
  test.for(scenarios)('loses no write without a warning, seed $seed', async (scenario, { onTestFinished }) => {
    const startedAt = performance.now();
    const getSeconds = () => ((performance.now() - startedAt) / 1000).toFixed(0);
    const trace: string[] = [];
    // This also runs after a timeout, or if the machines do not start.
    onTestFinished(({ task }) => {
      const isWanted = task.result?.state === 'fail' || Boolean(process.env.ETCDOC_TEST_TRACE);
      if (isWanted) process.stdout.write(`trace of seed ${scenario.seed}\n${trace.join('\n')}\n`);
    });
    const { faults, facts } = await recover(scenario, (line) => trace.push(`${getSeconds().padStart(4)} s ${line}`));

    const { seed, version, survivor, isBehind, state, wiped, isLooping } = scenario;
    const setup = `etcd ${version}, ${survivor} ${isBehind ? 'behind' : 'current'} and ${state}`;
    const disks = `wiped: ${wiped.join(' and ') || 'none'}${isLooping ? ', looping' : ''}`;
    const summary = [
      `seed ${seed} ${faults.length > 0 ? 'FAILED' : 'ok'}`,
      `${getSeconds()} s`,
      setup,
      disks,
      ...facts,
    ];
    process.stdout.write(`${summary.join(' | ')}\n`);
    expect(faults, `repeat with ETCDOC_TEST_SEED=${seed} ETCDOC_TEST_RUNS=1`).toEqual([]);
  });
});

async function recover(scenario: Scenario, log: (line: string) => void) {
  await using machines = await startMachines({
    version: scenario.version,
    isStatic: scenario.wiped.length > 0,
    flags: { 'election-timeout': '500' },
    // Each guide waits this long for a member that was started without quorum.
    env: { ETCDOC_COMMAND_TIMEOUT: '3s' },
  });
  const outage = await causeOutage(machines, scenario, log);
  const referee = createReferee(machines, outage, scenario, log);
  const operator = createTiredOperator({ scenario, names: machines.names, outage, referee, log });
  let outcome = 'no end';
  try {
    await operator.workTired();
    const { result, cluster } = await operator.workCarefully();
    const missing = await referee.judgeOutcome(cluster);
    const old = missing.filter((entry) => entry.cluster === outage.oldCluster).length;
    outcome = `${result}, gave up ${old} old and ${missing.length - old} new of ${outage.ledger.length} keys`;
  } catch (error) {
    referee.addFault(error instanceof Error ? error.message : String(error));
  }
  const list = (items: Iterable<string>) => [...items].join(', ') || 'none';
  const facts = [
    outcome,
    `rebuilds: ${outage.origins.size}`,
    `splits: ${referee.countSplits()}`,
    `empty majority: ${outage.hasSeenEmptyCluster() ? 'yes' : 'no'}`,
    `returned: ${list(outage.returned)}`,
    `side: ${list(operator.sides)}`,
    `mistakes: ${list(operator.mistakes)}`,
  ];
  return { faults: referee.faults, facts };
}
