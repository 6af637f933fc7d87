import { isTrueSetting } from '../../model/sample/next-start.ts';
import type { StartFlags } from '../../model/sample/sample.ts';
import { readFlags } from '../discovery/command-line.ts';

export const isConfiguredByFlags = (flags: Readonly<Record<string, string>>): boolean =>
  flags['config-file'] === undefined && flags['advertise-client-urls'] !== undefined;

/** Returns undefined if etcd uses a config file, is configured only by its environment, or is embedded. */
export function toStartFlags(args: readonly string[]): StartFlags | undefined {
  const flags = readFlags(args);
  if (!isConfiguredByFlags(flags)) return undefined;
  const parseMs = (name: string) => (/^[1-9]\d{0,8}$/.test(flags[name] ?? '') ? Number(flags[name]) : undefined);
  return {
    heartbeatMs: parseMs('heartbeat-interval'),
    electionMs: parseMs('election-timeout'),
    forcesNewCluster: isTrueSetting(flags['force-new-cluster']) || undefined,
    hasExperimental: Object.keys(flags).some((name) => name.startsWith('experimental-')),
    tuning: Object.entries(flags)
      .filter(isTuningFlag)
      .slice(0, maxTuningFlags)
      .map(([name, value]) => `${name}=${value}`),
  };
}

const maxTuningFlags = 50;

/** Flags that can hold a secret, that differ between members by design, or that have their own check. */
const ignoredFlag =
  /^initial-|(name|token|password|user|key|dir|file|id|cn)$|^force-new-cluster$|^quota-backend-bytes$|.{80}/;

const isTuningFlag = ([name, value]: [string, string]): boolean =>
  /^(true|false|(\d{1,15}(ms|s|m|h)){1,3}|-?\d{1,15})$/.test(value) && !ignoredFlag.test(name);
