import { type ChildProcess, execFile } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, readlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { hasExited, killChild, removeAtExit, removeDirectory, startChild } from '../children.ts';
import { eventually } from '../wait.ts';

const run = promisify(execFile);

/** A network namespace with its own loopback, connected to the other hosts by a bridge. */
export type LabHost = {
  /** The IP address on the bridge. */
  readonly address: string;
  /** Prepend these arguments to a command to run it on this host. */
  readonly commandPrefix: readonly string[];
  /** Starts a program on this host and logs its output under `name`. It is killed when the hosts stop. */
  readonly start: (name: string, command: string, args: readonly string[]) => ChildProcess;
  /** Returns the output of the program that was started as `name`. */
  readonly output: (name: string) => string;
};

export type LabHosts = {
  readonly hosts: readonly LabHost[];
  readonly directory: string;
  readonly stop: () => Promise<void>;
};

/** The hosts disappear with this process and do not affect the machine's network. Needs root and iproute2. */
export async function openHosts(count: number): Promise<LabHosts> {
  const directory = mkdtempSync(join(tmpdir(), 'etcdoc-hosts-'));
  removeAtExit(directory);
  const children: ChildProcess[] = [];
  const start = (name: string, command: string, args: readonly string[]) => {
    const child = startChild(command, args, join(directory, `${name}.log`));
    children.push(child);
    return child;
  };
  const stop = async () => {
    for (const child of children.reverse()) await killChild(child);
    removeDirectory(directory);
  };
  try {
    const namespacePids = await Promise.all(
      Array.from({ length: count + 1 }, async (_, index) => {
        const child = start(`space-${index}`, 'unshare', ['--net', 'sleep', 'infinity']);
        await waitForNamespace(child, join(directory, `space-${index}.log`));
        return child.pid ?? 0;
      }),
    );
    const [bridgePid = 0, ...pids] = namespacePids;
    const addresses = pids.map((_, index) => `10.77.0.${11 + index}`);
    await runIpCommands(bridgePid, [
      'link add switch type bridge',
      'link set switch up',
      ...pids.flatMap((pid, index) => [
        `link add port${index} type veth peer name eth0 netns ${pid}`,
        `link set port${index} master switch up`,
      ]),
    ]);
    const hostSetups = pids.map((pid, index) =>
      runIpCommands(pid, ['link set lo up', `address add ${addresses[index]}/24 dev eth0`, 'link set eth0 up']),
    );
    await Promise.all(hostSetups);
    const hosts = pids.map((pid, index): LabHost => {
      const commandPrefix = ['nsenter', `--net=/proc/${pid}/ns/net`];
      const toLogName = (name: string) => `host-${index + 1}-${name}`;
      return {
        address: addresses[index] ?? '',
        commandPrefix,
        start: (name, command, args) =>
          start(toLogName(name), 'nsenter', [...commandPrefix.slice(1), command, ...args]),
        output: (name) => {
          const file = join(directory, `${toLogName(name)}.log`);
          return existsSync(file) ? readFileSync(file, 'utf8') : '';
        },
      };
    });
    return { hosts, directory, stop };
  } catch (error) {
    await stop();
    throw error;
  }
}

async function waitForNamespace(child: ChildProcess, log: string): Promise<void> {
  const parentNamespace = readlinkSync('/proc/self/ns/net');
  await eventually(() => readlinkSync(`/proc/${child.pid}/ns/net`) !== parentNamespace, {
    label: 'a network namespace (needs root)',
    failFast: () => {
      if (hasExited(child)) throw new Error(`lab: no network namespace (needs root): ${readFileSync(log, 'utf8')}`);
    },
  });
}

async function runIpCommands(pid: number, commands: readonly string[]): Promise<void> {
  for (const command of commands) {
    await run('nsenter', [`--net=/proc/${pid}/ns/net`, 'ip', ...command.split(' ')]);
  }
}
