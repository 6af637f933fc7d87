import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { onTestFinished } from 'vitest';
import { resolveProgramCommand } from '../../lab/program/program.ts';
import { openProgram } from '../../lab/terminal/program.ts';
import { isReplayEndShown } from '../../lab/terminal/screen-queries.ts';
import { openTerminal, type Terminal, type TerminalOptions } from '../../lab/terminal/terminal.ts';
import { eventually } from '../../lab/wait.ts';
import { readSamples } from '../../src/collector/recording/read-samples.ts';
import { formatClock } from '../../src/util/time.ts';

/** Returns the path of a fixture recording. */
export const resolveRecording = (name: string) =>
  fileURLToPath(new URL(`../fixtures/recordings/basics/${name}.ndjson.gz`, import.meta.url));

/** Hides the test machine's config files from the program. */
const isolatedEnv = { HOME: '/nonexistent', XDG_CONFIG_HOME: '/nonexistent' };

/** Starts `etcdoc top` in a terminal that is closed after the test. */
export async function openTop(args: readonly string[], options: TerminalOptions = {}): Promise<Terminal> {
  return closeAfterTest(await openProgram(['top', ...args], { ...options, env: { ...isolatedEnv, ...options.env } }));
}

/** Starts a shell in a terminal. `$ETCDOC_TOP` holds the command line of `etcdoc top`. */
export async function openShell(
  file: string,
  args: readonly string[],
  options: TerminalOptions = {},
): Promise<Terminal> {
  const env = { ...isolatedEnv, ETCDOC_TOP: (await resolveProgramCommand('top')).join(' '), PS1: '$ ', ...options.env };
  return closeAfterTest(openTerminal(file, args, { ...options, env }));
}

/** Replays a recording and waits for its end, after which the screen no longer changes by itself. */
export async function openReplay(
  recording = resolveRecording('slow-disk'),
  args: readonly string[] = [],
  options: TerminalOptions = {},
): Promise<Terminal> {
  const top = await openTop([...buildFastReplayArgs(recording), ...args], options);
  await top.until(isReplayEndShown, 'the end of the recording');
  return top;
}

/** Returns the arguments that replay a recording at maximum speed. */
export const buildFastReplayArgs = (recording: string): string[] => ['--replay', recording, '--speed', '100000'];

/** Returns the time that line 1 shows at the end of a recording. */
export async function readEndTime(recording: string): Promise<string> {
  let last = 0;
  for await (const { at } of readSamples(recording)) last = at;
  return formatClock(last);
}

/** Waits until `pid` has a child process, and returns the child's PID. */
export function waitForChildPid(pid: number): Promise<number> {
  return eventually(() => findChildPid(pid), { label: 'the program under the shell' });
}

function closeAfterTest(terminal: Terminal): Terminal {
  onTestFinished(() => terminal.close());
  return terminal;
}

function findChildPid(pid: number): number | undefined {
  const first = readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8').trim().split(' ')[0];
  return first === undefined || first === '' ? undefined : Number(first);
}
