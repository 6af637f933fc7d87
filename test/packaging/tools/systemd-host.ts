import {
  chmodSync,
  copyFileSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join, resolve } from 'node:path';
import { hasExited, removeAtExit, removeDirectory, startChild } from '../../../lab/children.ts';
import type { TlsFiles } from '../../../lab/cluster/lab-cluster.ts';
import { resolveProgramFile } from '../../../lab/program/program.ts';
import { eventually } from '../../../lab/wait.ts';
import { type ProcessResult, runProcess } from './run-process.ts';

/** A systemd container with etcdoc in /usr/local/bin and the units from systemd/. It shares this machine's network. */
export type SystemdHost = {
  /** Runs a program in the container. */
  readonly run: (...command: readonly string[]) => Promise<ProcessResult>;
  /** The directory that is mounted at /etc/etcd/pki. */
  readonly pki: string;
  readonly stop: () => Promise<void>;
};

/**
 * Boots this machine's /usr with an empty /etc and /var. Mounts the unit files, the certificates, `environment` as
 * etcdoc.env, and `dataDir` as /var/lib/etcd.
 */
export async function bootHost(tls: TlsFiles, environment: string, dataDir: string): Promise<SystemdHost> {
  const directory = mkdtempSync(join(tmpdir(), 'etcdoc-host-'));
  removeAtExit(directory);
  const [pki, settings, program, log] = ['pki', 'settings', 'etcdoc', 'log'].map((name) => join(directory, name));
  if (pki === undefined || settings === undefined || program === undefined || log === undefined)
    throw new Error('a path is missing');
  mkdirSync(pki, { mode: 0o700 });
  for (const [file, name] of [
    [tls.ca, 'ca.crt'],
    [tls.cert, 'client.crt'],
    [tls.key, 'client.key'],
  ] as const) {
    copyFileSync(file, join(pki, name));
    chmodSync(join(pki, name), 0o600);
  }
  mkdirSync(settings);
  writeFileSync(join(settings, 'etcdoc.env'), environment);
  copyFileSync(await resolveProgramFile(), program);
  chmodSync(program, 0o755);
  const units = readdirSync('systemd').filter((name) => /\.(service|path)$/.test(name));

  const readOnlyMounts = [
    [process.execPath, '/usr/local/bin/node'],
    [program, '/usr/local/bin/etcdoc'],
    [settings, '/etc/etcdoc'],
    [dataDir, '/var/lib/etcd'],
    ...units.map((name) => [resolve('systemd', name), `/etc/systemd/system/${name}`]),
  ];
  const machine = basename(directory);
  const child = startChild(
    'systemd-nspawn',
    [
      ...['--directory=/', '--volatile=yes', '--boot', '--register=no', '--console=pipe'],
      // If systemd manages this machine, it gives the container a cgroup of its own.
      ...(existsSync('/run/systemd/system') ? [] : ['--keep-unit']),
      ...[`--machine=${machine}`, '--tmpfs=/usr/local/bin', `--bind=${pki}:/etc/etcd/pki`],
      ...readOnlyMounts.map(([from, to]) => `--bind-ro=${from}:${to}`),
      ...['systemd.unit=basic.target', 'systemd.firstboot=off'],
    ],
    log,
  );
  const readInitPid = () =>
    Number(readFileSync(`/proc/${child.pid}/task/${child.pid}/children`, 'utf8').trim().split(' ')[0]);
  const run = (...command: readonly string[]) =>
    runProcess('nsenter', [
      '--target',
      `${readInitPid()}`,
      '--mount',
      '--uts',
      '--ipc',
      '--pid',
      '--cgroup',
      '--',
      ...command,
    ]);
  const stop = async () => {
    if (!hasExited(child)) {
      const exited = new Promise((resolve) => child.once('exit', resolve));
      // The container has no state to keep, so it needs no clean shutdown.
      process.kill(readInitPid() || child.pid, 'SIGKILL');
      await exited;
    }
    removeDirectory(`/run/systemd/nspawn/propagate/${machine}`);
    removeDirectory(directory);
  };
  try {
    await eventually(async () => (await run('systemctl', 'is-active', 'basic.target')).code === 0, {
      label: 'systemd has booted',
      failFast: () => {
        if (hasExited(child)) throw new Error(`systemd-nspawn exited: ${readFileSync(log, 'utf8').trim()}`);
      },
    });
  } catch (error) {
    await stop();
    throw error;
  }
  return { run, pki, stop };
}
