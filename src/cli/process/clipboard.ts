import { loadProgram } from '../../system/guarded-fs/load-program.ts';
import { cleanLines } from '../../text/clean.ts';
import type { Environment } from './environment.ts';

/** The longest OSC 52 sequence that terminals commonly accept. */
const maxSequenceLength = 100_000;

/** Returns a status message. By default tmux ignores OSC 52 from programs, so its buffer is set directly. */
export async function copyToClipboard(
  text: string,
  env: Environment,
  write: (sequence: string) => void,
): Promise<string> {
  if (env.TMUX && (await loadTmuxBuffer(cleanLines(text), env).catch(() => false))) return 'copied to the tmux buffer';
  const sequence = buildClipboardSequence(text, env);
  if (sequence === undefined) return 'too long for the clipboard';
  write(sequence);
  return 'copied if the terminal allows it';
}

/** `-w` also sets the clipboard of the terminal around tmux. It needs tmux 3.2. */
async function loadTmuxBuffer(text: string, env: Environment): Promise<boolean> {
  await loadProgram('tmux', env.PATH);
  const { execFile } = await import('node:child_process');
  return new Promise((resolve) => {
    const child = execFile('tmux', ['load-buffer', '-w', '-'], { env, timeout: 2000 }, (error) => resolve(!error));
    child.stdin?.on('error', () => resolve(false)).end(text);
  });
}

/** Builds the OSC 52 sequence, wrapped for tmux or screen. Returns undefined if the text is too long. */
export function buildClipboardSequence(text: string, env: Environment): string | undefined {
  const base64 = Buffer.from(cleanLines(text), 'utf8').toString('base64');
  const sequence = `\x1b]52;c;${base64}\x07`;
  if (sequence.length > maxSequenceLength) return undefined;
  // tmux accepts the plain sequence with set-clipboard on, and the wrapped one with allow-passthrough on.
  if (env.TMUX) return `${sequence}\x1bPtmux;${sequence.replaceAll('\x1b', '\x1b\x1b')}\x1b\\`;
  if (env.STY) return (sequence.match(/[\s\S]{1,76}/g) ?? []).map((part) => `\x1bP${part}\x1b\\`).join('');
  return sequence;
}
