import { type EtcdVersion, releases } from '../test/lab/binaries.ts';
import { demoFaults, findByName, type NamedFault } from './faults/catalogue.ts';

export type DemoOptions = {
  readonly fault: NamedFault | undefined;
  readonly afterSeconds: number;
  /** The release of etcd; undefined takes the one that is at hand. */
  readonly etcd: EtcdVersion | undefined;
  /** Everything else, for `etcdoc top`. */
  readonly passedOn: readonly string[];
};

/** Takes `--fault NAME`, `--after SECONDS` (20) and `--etcd RELEASE` out of the arguments; throws on a bad one. */
export function parseDemoOptions(args: readonly string[]): DemoOptions {
  const passedOn: string[] = [];
  const own = new Map<string, string>();
  for (let index = 0; index < args.length; index += 1) {
    const [, name, value] = /^--(fault|after|etcd)(?:=(.*))?$/.exec(args[index] ?? '') ?? [];
    if (name === undefined) passedOn.push(args[index] ?? '');
    else if (value !== undefined) own.set(name, value);
    else {
      index += 1;
      own.set(name, args[index] ?? '');
    }
  }
  const named = own.get('fault');
  const fault = named === undefined ? undefined : findByName(demoFaults, named);
  const afterSeconds = Number(own.get('after') ?? 20);
  if (!(afterSeconds >= 0)) throw new Error('--after must be a number of seconds');
  const wanted = own.get('etcd');
  const etcd = releases.find((one) => one === wanted);
  if (wanted !== undefined && etcd === undefined) throw new Error(`--etcd must be one of ${releases.join(', ')}`);
  return { fault, afterSeconds, etcd, passedOn };
}
