import { demoFaults, findByName, type NamedFault } from '../../lab/faults/catalogue.ts';
import { type EtcdVersion, releases } from '../../lab/servers/binaries.ts';

export type DemoOptions = {
  readonly fault: NamedFault | undefined;
  readonly afterSeconds: number;
  /** If undefined, any available etcd release is used. */
  readonly etcd: EtcdVersion | undefined;
  /** The remaining arguments, which are passed to `etcdoc top`. */
  readonly topArgs: readonly string[];
};

/** Parses `--fault NAME`, `--after SECONDS` (default: 10) and `--etcd RELEASE`. Throws on an invalid value. */
export function parseDemoOptions(args: readonly string[], defaultFault = 'none'): DemoOptions {
  const topArgs: string[] = [];
  const flags = new Map<string, string>();
  for (let index = 0; index < args.length; index += 1) {
    const [, name, value] = /^--(fault|after|etcd)(?:=(.*))?$/.exec(args[index] ?? '') ?? [];
    if (name === undefined) topArgs.push(args[index] ?? '');
    else if (value !== undefined) flags.set(name, value);
    else {
      index += 1;
      flags.set(name, args[index] ?? '');
    }
  }
  const faultName = flags.get('fault') ?? defaultFault;
  const fault = faultName === 'none' ? undefined : findByName(demoFaults, faultName);
  const afterSeconds = Number(flags.get('after') ?? 10);
  if (!(afterSeconds >= 0)) throw new Error('--after must be a number of seconds');
  const requested = flags.get('etcd');
  const etcd = releases.find((release) => release === requested);
  if (requested !== undefined && etcd === undefined) throw new Error(`--etcd must be one of ${releases.join(', ')}`);
  return { fault, afterSeconds, etcd, topArgs };
}
