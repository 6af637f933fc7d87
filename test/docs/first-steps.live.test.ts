// @module-tag safety

import { copyFileSync, existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, type TestContext, test } from 'vitest';
import { startKubernetesLoad } from '../../lab/clients/kubernetes-load.ts';
import { createFakeKubernetes } from '../../lab/clients/kubernetes-nodes.ts';
import { startCluster } from '../../lab/cluster/cluster.ts';
import { moveLeader, waitForLeader } from '../../lab/cluster/leadership.ts';
import type { LabMember } from '../../lab/cluster/member.ts';
import { startApiServer } from '../../lab/fakes/api-server.ts';
import { kill9 } from '../../lab/inject/signals.ts';
import { resolveProgramCommand } from '../../lab/program/program.ts';
import { collapseScreenText, isSampleShown } from '../../lab/terminal/screen-queries.ts';
import { openTerminal } from '../../lab/terminal/terminal.ts';
import { retryUntilPassing, writeLenientConfig } from '../cli/check/run-check.ts';
import { runWithShortTimings } from '../scenarios/with-short-timings.ts';
import { readCodeBlocks } from './code-blocks.ts';

runWithShortTimings();

const root = join(import.meta.dirname, '../..');
const rke2 = 'var/lib/rancher/rke2/server';

/** The expected terminal output for a code block with each command. Every block needs a row. */
const expectedOutput: readonly (readonly [command: RegExp, output: RegExp])[] = [
  [/npm run demo/, /cp-1 .*cp-2 .*cp-3 /],
  [/x64 demo/, /DEMO/],
  [/drain-ready/, /kubectl drain cp-1 .*YES, cp-1 is safe to take down now; the leader moved from cp-1/],
  [/check --kubeconfig/, /^HEALTHY \(metrics only\): 3\/3 members up/],
  [/etcdoc check/, /^(HEALTHY|NOTICE): .*cp-1 follower ok .*cp-2 leader ok /],
  [/sudo install [^\n]*$/, /^$/],
  [/discover/, /found: RKE2/],
  [/-o status/, /3\/3 up/],
  [/ top --kubeconfig|etcdoc$/, /cp-1 .*cp-2 .*cp-3 /],
];

test.for(['README.md', 'docs/getting-started.md'])('the commands of %s run as printed', async (page, context) => {
  const { cluster, runBlock } = await startSite(context);
  const blocks = readCodeBlocks(page, 'sh');
  for (const block of blocks) {
    const [, output] = expectedOutput.find(([command]) => command.test(block)) ?? [];
    if (output === undefined) throw new Error(`add the expected output of: ${block}`);
    const isDrain = block.includes('drain-ready');
    await retryUntilPassing(async () => {
      await moveLeader(cluster, cluster.members[isDrain ? 0 : 1] as LabMember);
      expect(await runBlock(block), block).toEqual({ code: 0, text: expect.stringMatching(output) });
    });
    if (isDrain) expect((await waitForLeader(cluster)).name).not.toBe('cp-1');
  }

  // The page's first check names the cause on a broken cluster.
  const [check = ''] = /^.*sudo etcdoc check$/m.exec(blocks.join('\n')) ?? [];
  await kill9(cluster.members[2] as LabMember);
  await retryUntilPassing(async () =>
    expect(await runBlock(check)).toEqual({
      code: 1,
      text: expect.stringMatching(/^UNHEALTHY: AT RISK\. cp-3 is down/),
    }),
  );
});

/**
 * Starts a cluster whose first member has the files of an RKE2 server, and an API server. One directory is the clone
 * and the home directory on the laptop, and another is the home directory on cp-1.
 */
async function startSite({ onTestFinished }: TestContext) {
  const names = ['cp-1', 'cp-2', 'cp-3'];
  const options = { members: 3, names, tls: 'mtls', metricsUrls: true, electionMs: 3000, inMemory: true } as const;
  const cluster = await startCluster(options);
  const load = startKubernetesLoad(cluster);
  const api = await startApiServer(cluster.members.map(({ name, metricsUrl }) => ({ name, metricsUrl })));
  onTestFinished(async () => {
    await Promise.all([load.stop(), api.close()]);
    await cluster.stop();
  });
  await createFakeKubernetes(cluster).addNodes(names);

  const { directory, tls } = cluster;
  const local = cluster.members[0] as LabMember;
  const toPath = (path: string) => {
    mkdirSync(dirname(join(directory, path)), { recursive: true });
    return join(directory, path);
  };
  const writeScript = (path: string, text: string) =>
    writeFileSync(toPath(path), `#!/bin/sh\n${text}\n`, { mode: 0o755 });
  writeFileSync(
    toPath(`${rke2}/db/etcd/config`),
    JSON.stringify({
      name: local.name,
      'listen-client-urls': local.clientUrl,
      'listen-metrics-urls': local.metricsUrl,
      'client-transport-security': { 'client-cert-auth': true, 'trusted-ca-file': `/${rke2}/tls/etcd/server-ca.crt` },
      'data-dir': local.dataDir.slice(directory.length),
    }),
  );
  for (const [source = '', name, nameOnNode] of [
    [tls?.ca, 'ca.crt', 'server-ca.crt'],
    [tls?.cert, 'client.crt', 'client.crt'],
    [tls?.key, 'client.key', 'client.key'],
  ]) {
    copyFileSync(source, toPath(`laptop/${name}`));
    copyFileSync(source, toPath(`${rke2}/tls/etcd/${nameOnNode}`));
  }
  api.writeKubeconfig(toPath('laptop/.kube/config'));
  writeScript('executable', `exec ${(await resolveProgramCommand()).join(' ')} "$@"`);
  for (const path of ['cp-1/', 'usr/bin/', 'laptop/dist/']) mkdirSync(join(directory, path), { recursive: true });
  for (const [name, script] of Object.entries(createStandIns(directory))) writeScript(`stand-ins/${name}`, script);

  const env = {
    PATH: [toPath('stand-ins'), toPath('usr/bin'), process.env.PATH].join(':'),
    HOME: toPath('laptop'),
    ETCDOC_CONFIG: writeLenientConfig(directory),
    ETCDOC_HOST_ROOT: toPath('laptop'),
  };

  /** Pastes a block into a shell on a terminal, and presses q on a screen. Only the example address is replaced. */
  async function runBlock(block: string): Promise<{ code: number; text: string }> {
    const script = block.replace('https://10.0.0.11:2379', local.clientUrl);
    const terminal = openTerminal('sh', ['-ec', script], { cwd: env.HOME, env, columns: 120, rows: 100 });
    try {
      let hasExited = false;
      void terminal.exited.then(() => {
        hasExited = true;
      });
      const isDone = (screen: string) => hasExited || (isSampleShown(screen) && /cp-3 /.test(screen));
      const screen = await terminal.until(isDone, block, 300_000);
      if (!hasExited) terminal.send('q');
      return { code: (await terminal.exited).code, text: collapseScreenText(screen) };
    } finally {
      await terminal.close();
    }
  }
  return { cluster, runBlock };
}

/** Scripts for the programs that would leave this host or need root, and for the npm commands that CI runs itself. */
function createStandIns(directory: string): Record<string, string> {
  const { scripts } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
  expect(existsSync(join(root, scripts['build:binary'].split(' ')[1]))).toBe(true);
  return {
    npm: `case "$*" in
      ci | test) ;;
      'run build:binary -- host') cp ${directory}/executable dist/etcdoc-linux-x64 ;;
      'run demo' | 'run demo -- '*)
        shift 2; [ $# = 0 ] || shift
        cd ${root}; HOME='${process.env.HOME}' exec ${scripts.demo} "$@" ;;
      *) echo "unexpected: npm $*"; exit 1 ;;
    esac`,
    scp: `cp "$1" "${directory}/\${2%%:*}/\${2#*:}"`,
    ssh: `[ "$1" = -t ] && cd "${directory}/$2" && shift 2 && exec "$@"`,
    sudo: `[ "$1" != install ] || exec install "$2" "${directory}$3"\nETCDOC_HOST_ROOT=${directory} exec "$@"`,
    kubectl: 'echo "kubectl $*"',
  };
}
