import { mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { removeAtExit } from '../../../lab/children.ts';
import { findFreePort } from '../../../lab/cluster/ports.ts';
import { eventually } from '../../../lab/wait.ts';
import { isolationSkipReason } from '../../packaging/tools/isolation.ts';
import { bootHost, type SystemdHost } from '../../packaging/tools/systemd-host.ts';
import { skipFor } from '../../skips.ts';

// Runs Debian's etcd as a real systemd service, and checks what the journal records about its exits.

describe('the journal', skipFor(isolationSkipReason), () => {
  let host: SystemdHost;
  let endpoint = '';
  let peerUrl = '';
  let flags = '';
  const shell = async (script: string) => (await host.run('sh', '-c', script)).stdout;
  const untilJournalHas = (unit: string, words: string) =>
    eventually(async () => (await shell(`journalctl -u ${unit} --no-pager`)).includes(words), {
      label: `the journal has "${words}"`,
    });

  async function diagnoseJournal(unit: string, form: string) {
    const read = `etcdoc diagnose logs --endpoints ${endpoint} --window 0.5 --log-file - -o json`;
    const { verdict, data } = JSON.parse(
      await shell(`journalctl --sync; journalctl -u ${unit} --all -o ${form} | ${read}`),
    ).results[0];
    const ends: string[] = data.endings.map(({ id }: { id: string }) => id);
    return { verdict, ends, isComplete: data.isComplete };
  }

  beforeAll(async () => {
    const directory = mkdtempSync(join(tmpdir(), 'etcdoc-journal-'));
    removeAtExit(directory);
    const none = join(directory, 'none');
    writeFileSync(none, '');
    host = await bootHost({ ca: none, cert: none, key: none }, '', directory);
    const [client, peer] = [await findFreePort(), await findFreePort()];
    endpoint = `http://127.0.0.1:${client}`;
    peerUrl = `http://127.0.0.1:${peer}`;
    flags = [
      `--data-dir /run/etcd --listen-client-urls ${endpoint} --advertise-client-urls ${endpoint}`,
      `--listen-peer-urls ${peerUrl} --initial-advertise-peer-urls ${peerUrl} --initial-cluster default=${peerUrl}`,
    ].join(' ');
  });
  afterAll(() => host?.stop());

  const forms = [
    'short',
    'short-iso',
    'short-full',
    'short-monotonic',
    'with-unit',
    'cat',
    'verbose',
    'export',
    'json',
    'json-pretty',
  ];

  test('reports a killed etcd once in every output format', async () => {
    await shell(`systemd-run --unit etcd-member /usr/bin/etcd ${flags}`);
    await untilJournalHas('etcd-member', 'ready to serve client requests');
    await shell('kill -KILL "$(systemctl show --value -p MainPID etcd-member)"');
    await untilJournalHas('etcd-member', 'Failed with result');
    for (const form of forms)
      expect
        .soft(await diagnoseJournal('etcd-member', form), form)
        .toEqual({ verdict: 'critical', ends: ['killed'], isComplete: true });
  });

  test('check reports a warning that a serving etcd keeps repeating', async () => {
    await shell(`systemd-run --unit etcd-node /usr/bin/etcd ${flags}`);
    onTestFinished(async () => void (await shell('systemctl stop stranger etcd-node')));
    await untilJournalHas('etcd-node', 'ready to serve client requests');
    // A member of another cluster sends raft messages.
    const headers = "-H 'X-Etcd-Cluster-ID: 1' -H 'X-Server-Version: 3.4.0' -H 'X-Min-Cluster-Version: 3.0.0'";
    await shell(`systemd-run --unit stranger sh -c "while sleep 1; do curl -s -d x ${headers} ${peerUrl}/raft; done"`);
    const check = `etcdoc check --endpoints ${endpoint} --window 2 -o json`;
    await eventually(async () => (await shell(check)).includes('cluster id mismatch (repeated in its log)'), {
      label: 'the finding',
    });
  });

  test('check compares the failed address with the sockets of the process', async () => {
    await shell(`systemd-run --unit etcd-server /usr/bin/etcd ${flags}`);
    onTestFinished(async () => void (await shell('systemctl stop etcd-server')));
    await untilJournalHas('etcd-server', 'ready to serve client requests');
    const check = `etcdoc check --endpoints ${endpoint.replace('127.0.0.1', '127.0.0.2')} -o json`;
    await eventually(
      async () => /is running, but listens on 127.0.0.1:\d+, not on 127.0.0.2/.test(await shell(check)),
      { label: 'the headline' },
    );
  });

  test('takes an invalid variable for the reason of an exit', async () => {
    await shell('systemd-run --unit etcd-events -E ETCD_QUOTA_BACKEND_BYTES=8G /usr/bin/etcd');
    await untilJournalHas('etcd-events', 'Failed with result');
    expect((await diagnoseJournal('etcd-events', 'short-unix')).ends).toEqual(['fatal']);
  });

  test("reads what RKE2's own unit says about etcd", async () => {
    const directory = '/var/lib/rancher/rke2/server/db/etcd';
    await shell(`mkdir -p ${directory}; echo 'listen-client-urls: ${endpoint}' > ${directory}/config`);
    onTestFinished(async () => void (await shell(`rm ${directory}/config`)));
    const message = 'this server is not a member of the etcd cluster. Found [a=192.0.2.1], expect: a=192.0.2.2';
    // Without a description, systemd's own line would quote the message too.
    const unit = '--unit rke2-server --description RKE2 -p SyslogIdentifier=rke2';
    await shell(`systemd-run ${unit} sh -c 'echo "${message}"; sleep 600'`);
    await untilJournalHas('rke2-server', `]: ${message}`);
    const [result] = JSON.parse(await shell('etcdoc diagnose logs --window 0.5 -o json')).results;
    expect(result.data.kinds).toContainEqual(expect.objectContaining({ id: 'not-a-member', program: 'RKE2' }));
  });

  test('a bundle on K3s has the lines of etcd and the exit of the unit, but nothing else of its journal', async () => {
    const directory = '/var/lib/rancher/k3s/server/db/etcd';
    await shell(`mkdir -p ${directory}; echo 'listen-client-urls: ${endpoint}' > ${directory}/config`);
    onTestFinished(async () => void (await shell(`rm ${directory}/config`)));
    const etcd = `/usr/bin/etcd ${flags.replace('/run/etcd', directory)} --logger zap --initial-cluster-token zqplanted`;
    await shell(`echo 'echo kubelet zqplanted; exec ${etcd}' > /run/k3s.sh`);
    await shell("systemd-run --unit k3s --description 'Lightweight Kubernetes' -p SyslogIdentifier=k3s sh /run/k3s.sh");
    await untilJournalHas('k3s', 'serving client traffic');
    await shell('kill -KILL "$(systemctl show --value -p MainPID k3s)"');
    await untilJournalHas('k3s', 'Failed with result');
    await untilJournalHas('k3s', 'zqplanted');
    expect(await shell(`TZ=Asia/Tokyo etcdoc bundle /run/b.tgz --endpoints ${endpoint}`)).toContain('etcd.log');
    expect(await shell('tar xOf /run/b.tgz')).not.toContain('zqplanted');
    const judge = async (source: string) => {
      const [{ verdict, summary, table }] = JSON.parse(
        await shell(`etcdoc diagnose logs --endpoints ${endpoint} -w 0.5 -o json ${source}`),
      ).results;
      return { verdict, summary, rows: table.rows.toSorted() };
    };
    const onNode = await judge('');
    expect(onNode.summary).toMatch(/^killed once/);
    expect(await judge('--log-file /run/b.tgz')).toEqual(onNode);
  });

  test('reports each start with a bad flag, and systemd giving up, in every output format', async () => {
    const again = '-p Restart=always -p RestartSec=1 -p StartLimitBurst=3 -p StartLimitIntervalSec=1h';
    await shell(`systemd-run --unit etcd-main ${again} /usr/bin/etcd --no-such-flag`);
    await untilJournalHas('etcd-main', 'Failed to start');
    for (const form of forms) {
      const { verdict, ends, isComplete } = await diagnoseJournal('etcd-main', form);
      expect.soft({ verdict, ends: ends.toSorted(), isComplete }, form).toEqual({
        verdict: 'critical',
        ends: ['start-limit', 'unknown-flag', 'unknown-flag', 'unknown-flag'],
        isComplete: true,
      });
    }
  });
});
