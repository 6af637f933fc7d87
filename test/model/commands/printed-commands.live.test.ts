// @module-tag safety

import { execFileSync } from 'node:child_process';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { startCluster } from '../../../lab/cluster/cluster.ts';
import type { LabCluster } from '../../../lab/cluster/lab-cluster.ts';
import { waitForLeader } from '../../../lab/cluster/leadership.ts';
import { addLearner, removeMember } from '../../../lab/cluster/membership.ts';
import { installPrograms } from '../../../lab/hosts/install-programs.ts';
import { runShellLine } from '../../../lab/hosts/run-shell-line.ts';
import type { ProcessResult } from '../../../lab/program/program.ts';
import { eventually } from '../../../lab/wait.ts';
import { planConnection } from '../../../src/cli/options/connection-plan.ts';
import { readSettings } from '../../../src/cli/options/read-settings.ts';
import { connectionKeys } from '../../../src/cli/options/settings.ts';
import { type ConnectionSettings, etcdctlCommands, insertExportsStep } from '../../../src/model/commands/etcdctl.ts';
import { toShortStep } from '../../../src/model/core/step.ts';
import type { ClusterSample } from '../../../src/model/sample/sample.ts';
import { type CauseId, causeIds } from '../../../src/model/view/cause.ts';
import { retargetSamples } from '../../scenarios/retarget-samples.ts';
import { runWithShortTimings } from '../../scenarios/with-short-timings.ts';
import { causeCases } from '../causes/cases/cases.ts';
import { makeView } from '../causes/views.ts';
import { getCommand } from '../steps.ts';
import { listCalledPrograms, programs } from './programs.ts';

runWithShortTimings();

/**
 * Adds --yes, since there is no terminal to confirm on. Removes backup.db, since a snapshot never
 * overwrites a file.
 */
const makeNonInteractive = (command: string): string =>
  (/ snapshot (?:save )?(?:--no-expand )?backup\.db$/.test(command) ? 'rm -f backup.db; ' : '') +
  command.replace(/\betcdoc (rescue nospace|disarm|defrag|compact|move-leader)\b.*$/, '$& --yes');

/** Expected results by command pattern. Any other command must exit with code 0. */
const expectedResults: readonly (readonly [words: string, ending: Partial<ProcessResult>])[] = [
  [' watch ', { code: 0, stdout: expect.stringMatching(/^ *\d+ "Key" : "written$/m) }],
  [' compaction ', { stdout: expect.stringMatching(/^compacted revision \d+$/m) }],
  // This command was added in etcdctl 3.6, for which there is no package.
  [' downgrade cancel', { stderr: expect.stringContaining('unknown command "downgrade"') }],
  // This command has no connection flags, because it is meant for a host on the side that the user keeps.
  [
    '^etcdoc rescue member NAME --peer-url \\S+$',
    { code: 3, stdout: expect.stringContaining('All members are unreachable') },
  ],
  // The cluster is healthy here. test/tools/recovery follows these guides through real failures.
  ['rescue quorum', { code: 0, stdout: expect.stringContaining('The cluster has quorum') }],
  [
    'rescue member .*--peer-url',
    { code: 1, stdout: expect.stringMatching(/is the peer URL of|cannot\s+reach\s+each\s+other/) },
  ],
  ['rescue member', { code: 0, stdout: expect.stringContaining('is a running voter') }],
  // This command is meant for a member's host. Here it has no connection flags, and the test's host root is empty.
  [
    '^etcdoc diagnose clients',
    // The members of test/tools/recovery can be listening on the default port at the same time.
    { code: 3, stdout: expect.stringMatching(/clients: (.* port 2379|\d+ connections? from )/) },
  ],
  ['^etcdoc check$', { code: 3, stdout: expect.stringMatching(/no\s+etcd/i) }],
  ['etcdoc diagnose disk', { code: 3, stdout: expect.stringContaining("etcd's data directory was not found") }],
  ['etcdoc diagnose logs', { code: 3, stdout: expect.stringContaining('no etcd log line could be read') }],
  [
    '^etcdoc diagnose writers',
    { code: 3, stderr: expect.stringMatching(/no etcd was found|all members are unreachable/) },
  ],
  ['etcdoc discover', { code: 1, stdout: expect.stringContaining('no etcd found: run etcdoc on a') }],
];

/** Only the commands that call etcdctl run again with the second release. */
const ran = new Set<string>();

describe.each(['3.4', '3.5'] as const)('with etcd and etcdctl %s', (version) => {
  let cluster: LabCluster;
  let env: Readonly<Record<string, string>>;
  let connection: ConnectionSettings;

  beforeAll(async () => {
    for (const kind of ran) if (listCalledPrograms(kind).includes('etcdctl')) ran.delete(kind);
    cluster = await startCluster({ members: 3, version, tls: 'mtls' });
    const { directory, endpoints, tls } = cluster;
    env = { PATH: await installPrograms(directory, version), HOME: directory, ETCDOC_HOST_ROOT: directory };
    const flags = { endpoints: endpoints[0], cacert: tls?.ca, cert: tls?.cert, key: tls?.key };
    ({ connection } = planConnection(readSettings(connectionKeys, flags, {}, undefined)));
    await writeRevisions();
  });
  afterAll(() => cluster?.stop());

  /** Writes enough revisions for commands that look back in history and for a compaction. */
  async function writeRevisions() {
    // On a busy machine, a batch can miss its deadline or meet an election.
    for (let batch = 0; batch < 11; batch += 1)
      await eventually(async () => {
        const { api } = await waitForLeader(cluster);
        return Promise.all(Array.from({ length: 100 }, (_, index) => api.put(`written/${batch * 100 + index}`, 'x')));
      });
  }

  /** The commands that a cause prints for the cluster's current state, each with the exports that it needs. */
  async function listCurrentCommands(samples: readonly ClusterSample[], id: CauseId): Promise<(string | undefined)[]> {
    const a = await waitForLeader(cluster);
    const [b, c] = cluster.members.filter((member) => member !== a && member.name !== 'late');
    const isLate = samples.some(({ members }) => members.some(({ learner }) => learner));
    const d = cluster.members.find(({ name }) => name === 'late') ?? (isLate && (await addLearner(cluster, 'late')));
    if (b === undefined || c === undefined) throw new Error('fewer than three members');
    const { revision } = await a.api.status();
    const view = makeView(retargetSamples(samples, { a, b, c, ...(d && { d }) }, revision), { connection });
    const cause = view.causes.find((one) => one.cause === id);
    if (cause === undefined) throw new Error(`${id} did not come about`);
    const exports = cause.exports === undefined ? '' : `${cause.exports}; `;
    const { index: firstExported } = insertExportsStep(cause.do, cause.exports);
    const short = cause.do
      .map((step) => getCommand(toShortStep(step)))
      .map((command, index) => command && (index < firstExported ? '' : exports) + command);
    const all = [...short, ...cause.next.map((step) => getCommand(step))];
    const names: Readonly<Record<string, string>> = { a: a.name, b: b.name, c: c.name };
    return all.map(
      (command) =>
        command &&
        makeNonInteractive(
          command
            .replace(/\bFILE$/, connection.cert ?? '')
            .replace('PEER_URL', c.peerUrl)
            .replace(/(?<=rescue member )\w+\b(?! --peer-url)/, c.name)
            .replace(/(?<=etcdoc move-leader )\w$/, (label) => names[label] ?? label),
        ),
    );
  }

  /** Runs a command, checks its result and prepares the cluster for the next command. */
  async function runAndVerify(command: string) {
    const result = await runShellLine(`cd ${cluster.directory}; ${command}`, env);
    const [, expected] = expectedResults.find(([words]) => new RegExp(words).test(command)) ?? [undefined, { code: 0 }];
    expect(result, `${command}\n${result.stderr}${result.stdout}`).toMatchObject(expected);
    if (/ compaction |etcdoc (rescue nospace|defrag|compact)\b/.test(command)) await writeRevisions();
    const promoted = command.includes(' member promote ') && cluster.members.find(({ name }) => name === 'late');
    if (promoted) await removeMember(cluster, promoted);
  }

  test.each(causeIds)('the commands of %s run as printed', async (id) => {
    for (const samples of causeCases[id]) {
      let commands: readonly (string | undefined)[] | undefined = await listCurrentCommands(samples, id);
      const { length } = commands;
      for (let step = 0; step < length; step += 1) {
        const isDone = async () => {
          commands ??= await listCurrentCommands(samples, id);
          const command = commands[step];
          const kind = command?.replaceAll(cluster.directory, '').replaceAll(/\b[0-9a-f]{10,}\b|\d+/g, '');
          if (command === undefined || kind === undefined || ran.has(kind) || !canRun(command)) return true;
          // A failure or a change to the cluster makes the remaining commands stale.
          const remaining: typeof commands = commands;
          commands = undefined;
          await runAndVerify(command);
          if (!/--yes$|\betcdctl /.test(command)) commands = remaining;
          ran.add(kind);
          return true;
        };
        await eventually(isDone, { label: `step ${step + 1} of ${id}` });
      }
    }
  });

  test('every etcdctl command was covered', () => {
    const executed = [...ran].join('\n');
    // Only rescue member prints these two.
    expect(etcdctlCommands.filter((command) => !executed.includes(` ${command}`))).toEqual([
      'member add',
      'member remove',
    ]);
    for (const [program, how] of Object.entries(programs)) if (how === 'run') expect(executed).toContain(program);
  });
});

const isInstalled = (program: string): boolean => {
  try {
    return execFileSync('sh', ['-c', `command -v ${program}`]).length > 0;
  } catch {
    return false;
  }
};

/** Whether all programs that a command calls can be run here. */
const canRun = (command: string): boolean =>
  listCalledPrograms(command).every((program) => {
    const how = programs[program];
    return how === 'run' || how === undefined || (typeof how === 'string' && isInstalled(program));
  });
