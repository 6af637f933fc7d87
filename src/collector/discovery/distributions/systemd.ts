import { isAbsolute, join } from 'node:path';
import { absent, type Distribution, type Outcome, presentOf, unread } from '../candidate.ts';
import { readFlags } from '../command-line.ts';
import { type ContainerRun, containerRun } from '../container-run.ts';
import {
  effectiveSettings,
  evaluateRead,
  evaluateSettings,
  notThere,
  readEtcdConfigFile,
} from '../evaluate-settings.ts';
import { type HostFiles, isThere } from '../host-files.ts';
import { readUnit, type SystemdUnit } from '../systemd/read-unit.ts';

/** A systemd service named etcd: its command line, its environment and its environment files, also where it runs a container. */
export const systemd: Distribution = {
  id: 'systemd',
  look: (host) => {
    const unit = readUnit(host, 'etcd.service');
    if (unit === undefined) return [{ path: '/etc/systemd/system/etcd.service', outcome: absent }];
    const container = containerRun(host, unit.words, unit.environment);
    const path = [...unit.environmentFiles, ...(container?.environmentFiles ?? [])].findLast((file) =>
      isThere(host, file),
    );
    return [{ path: path ?? unit.path, outcome: evaluateUnit(host, unit, container) }];
  },
};

function evaluateUnit(host: HostFiles, unit: SystemdUnit, container: ContainerRun | undefined): Outcome {
  const handed = container?.environmentFiles ?? [];
  const denied = unit.denied ?? handed.find((file) => host.check(file) === 'denied');
  if (denied !== undefined) return unread(denied, { state: 'denied' });
  const absolute = (path: string) => (isAbsolute(path) ? path : join(unit.directory, path));
  const { words, environment } = container ?? unit;
  const read = effectiveSettings(host, readFlags(words), environment, container?.hostPath ?? absolute);
  if (read.state === 'none') return read.outcome;
  const missing = unit.missing ?? handed.find((file) => !isThere(host, file));
  // The default address would be a guess: the file that says the real one is gone.
  if (missing !== undefined && !read.settings['listen-client-urls']) return notThere(`the environment file ${missing}`);
  return evaluateSettings(host, container?.published(read.settings) ?? read.settings);
}

/** An etcd config file in one of its usual places. */
export const configFile: Distribution = {
  id: 'config-file',
  look: (host) => {
    const places = [
      '/etc/etcd/etcd.conf.yml',
      '/etc/etcd/etcd.conf.yaml',
      '/etc/etcd/etcd.yml',
      '/etc/etcd/etcd.yaml',
      '/etc/etcd/conf.yml',
    ];
    return presentOf(places.map((path) => ({ path, outcome: evaluateRead(host, readEtcdConfigFile(host, path)) })));
  },
};
