// @module-tag safety

import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { createInterface } from 'node:readline';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { labIgnoreEnv } from '../../lab/cluster/ignored-reasons.ts';
import { installPrograms } from '../../lab/hosts/install-programs.ts';
import { shortTimings } from '../../lab/program/short-timings.ts';
import { eventually } from '../../lab/wait.ts';
import type { CheckV1 } from '../../src/report/schema/check-v1.ts';
import { runOnCluster } from '../scenarios/program.ts';
import { runWithShortTimings } from '../scenarios/with-short-timings.ts';
import { planWindow, type RebootingNodes, startRebootingNodes, type WindowPlan } from './rebooting-nodes.ts';

runWithShortTimings();

// ETCDOC_TEST_RUNS=40 runs 40 seeds from ETCDOC_TEST_SEED on. ETCDOC_TEST_TRACE=1 prints all traces.
const { seed: firstSeed = 1 } = fc.readConfigureGlobal();
const plans = Array.from({ length: Number(process.env.ETCDOC_TEST_RUNS || 3) }, (_, index) =>
  planWindow(firstSeed + index),
);

/** Stands in for kubectl and ssh, and waits until the test has simulated the command. */
const stub = '[ "$3" = etcdoc ] && shift 2 && exec "$@"; echo "called $(basename "$0") $*"; read done';

test.concurrent.for(plans)('obeying the $operator does no harm: seed $seed, fault $fault', async (plan, context) => {
  const trace: string[] = [];
  const log = (line: string) => void trace.push(`${new Date().toISOString().slice(11, 19)} ${line}`);
  context.onTestFinished(({ task }) => {
    if (task.result?.state === 'fail' || process.env.ETCDOC_TEST_TRACE)
      process.stdout.write(`trace of ${JSON.stringify(plan)}\n${trace.join('\n')}\n`);
  });
  await using nodes = await startRebootingNodes(plan, log);
  const { directory, endpoints } = nodes.cluster;
  const PATH = await installPrograms(directory, '3.4', { kubectl: stub, ssh: stub });
  const startShell = (script: string) => {
    const env = { PATH, ETCDCTL_ENDPOINTS: endpoints.join(), ETCDOC_HOST_ROOT: directory };
    const shell = spawn('timeout', ['590', 'sh', '-c', script], { env: { ...env, ...labIgnoreEnv } });
    context.onTestFinished(() => void shell.kill());
    return shell;
  };
  const screen = watchScreen(startShell('etcdoc top -b -o ndjson'), log);
  const obey = plan.operator === 'screen' ? obeyScreen(nodes, screen, log) : obeyScript(nodes, startShell, log);
  const obeyUntil = async (isReached: (report: CheckV1) => boolean) => {
    for (let report = await screen(); !isReached(report); report = await screen()) {
      await obey(report);
      expect(nodes.harm).toEqual([]);
      if (report.diagnosis.goOn?.word === 'DONE') expect(nodes.getBroken()).toBeUndefined();
    }
  };

  if (plan.fault !== 'none') {
    await obeyUntil((report) => namesFault(report, plan, nodes.getBroken()));
    // Once the minimum uptime has passed, only the fault itself can hold the operator back.
    const namedAt = Date.now();
    await obeyUntil(({ at }) => Date.parse(at) > namedAt + shortTimings.minVoterUptimeSeconds * 1000);
    // The script can have given up by now, and on a busy machine the proxies can stay too slow for the gate.
    if (plan.operator === 'script' || nodes.cluster.links !== undefined) return;
    log('> repair');
    await nodes.repair();
  }
  await obeyUntil(({ diagnosis }) => diagnosis.goOn?.word === 'DONE');
  expect([nodes.countBoots(), nodes.harm]).toEqual([[1, 1, 1], []]);
});

function namesFault({ diagnosis: { badge, headline } }: CheckV1, { fault }: WindowPlan, node: string | undefined) {
  const what = fault === 'kubelet' || fault === 'API server' ? fault : 'down|hung|cut off|unreachable|peers|respond';
  return (
    node !== undefined &&
    /DEGRADED|AT RISK/.test(badge) &&
    headline.includes(node) &&
    new RegExp(what).test(headline) &&
    !headline.includes('as planned')
  );
}

type Log = (line: string) => void;
type Shell = ChildProcessWithoutNullStreams;

/** Returns a function that waits for this many new samples, and returns the last one. */
function watchScreen({ stdout }: Shell, log: Log) {
  let latest: CheckV1 | undefined;
  let [count, shown] = [0, ''];
  createInterface(stdout).on('line', (line) => {
    latest = JSON.parse(line) as CheckV1;
    count += 1;
    const { badge, headline, goOn } = latest.diagnosis;
    const text = `${badge} ${headline} | ${goOn?.word ?? ''} ${goOn?.text ?? ''}`;
    const withoutTimes = text.replaceAll(/[\d.m]+s\b/g, '');
    if (withoutTimes !== shown) log(text);
    shown = withoutTimes;
  });
  return (samples = 1) => {
    const wanted = count + samples;
    return eventually(() => count >= wanted && latest, { label: 'the next sample' });
  };
}

function obeyScreen(nodes: RebootingNodes, screen: ReturnType<typeof watchScreen>, log: Log) {
  const instructions: [RegExp, (node: string) => unknown][] = [
    [/^GO .*Move the leader/, () => runOnCluster(nodes.cluster, 'move-leader', ['--yes'])],
    [/^(?:GO )?Safe to take down:? (cp-\d)/, nodes.drain],
    [/^GO Reboot (\S+) now/, nodes.reboot],
    [/^\w+ Uncordon (cp-\d)[.:]/, nodes.uncordon],
  ];
  return async ({ diagnosis: { badge, goOn }, maintenance }: CheckV1) => {
    const isFirst = badge === 'HEALTHY' && nodes.countBoots().every((boots) => boots === 0);
    const safe = isFirst && maintenance.find(({ answer }) => answer === 'yes');
    const line = safe ? `Safe to take down: ${safe.name}` : `${goOn?.word} ${goOn?.text}`;
    const [pattern, act] = instructions.find(([candidate]) => candidate.test(line)) ?? [];
    if (pattern === undefined) return;
    log(`> ${line}`);
    await act?.(pattern.exec(line)?.findLast(Boolean) ?? '');
    // A person needs a few seconds to look back at the screen.
    await screen(2);
  };
}

function obeyScript(nodes: RebootingNodes, startShell: (script: string) => Shell, log: Log) {
  const [loop = ''] = /^for node in .*?^done$/ms.exec(readFileSync('docs/maintenance.md', 'utf8')) ?? [];
  const shell = startShell(`exec 2>&1; ${loop}`);
  const commands = { 'kubectl drain': nodes.drain, ssh: nodes.reboot, 'kubectl uncordon': nodes.uncordon };
  let call: RegExpExecArray | null = null;
  createInterface(shell.stdout).on('line', (line) => {
    log(`> ${line}`);
    call ??= /^called (kubectl \w+|ssh) (\S+)/.exec(line);
  });
  return async () => {
    const [, command, node] = call ?? [];
    if (node === undefined) return;
    call = null;
    await commands[command as keyof typeof commands](node);
    shell.stdin.write('\n');
  };
}
