import { cleanLines } from '../../text/clean.ts';

/** The longest that terminals accept. */
const longestBase64 = 74_994;

type Env = Readonly<Record<string, string | undefined>>;

/** Copies the text and returns a message that says where it went. With its default settings, tmux ignores OSC 52 from programs, so it is asked directly. */
export async function copyToClipboard(text: string, env: Env, write: (sequence: string) => void): Promise<string> {
  if (env.TMUX && (await loadTmuxBuffer(cleanLines(text), env))) return 'copied to the tmux buffer';
  const sequence = clipboardSequence(text, env);
  if (sequence === undefined) return 'too long for the clipboard';
  write(sequence);
  return 'copied if the terminal allows it';
}

/** `-w` also sets the clipboard of the terminal around tmux. It needs tmux 3.2. */
async function loadTmuxBuffer(text: string, env: Env): Promise<boolean> {
  const { execFile } = await import('node:child_process');
  return new Promise((resolve) => {
    const child = execFile('tmux', ['load-buffer', '-w', '-'], { env, timeout: 2000 }, (error) => resolve(!error));
    child.stdin?.on('error', () => resolve(false)).end(text);
  });
}

/** The sequence that puts text on the terminal's clipboard (OSC 52), wrapped for tmux and screen; undefined when it is too long. */
export function clipboardSequence(text: string, env: Env): string | undefined {
  const base64 = Buffer.from(cleanLines(text), 'utf8').toString('base64');
  if (base64.length > longestBase64) return undefined;
  const sequence = `\x1b]52;c;${base64}\x07`;
  // tmux accepts the plain sequence with set-clipboard on, and the wrapped one with allow-passthrough on.
  if (env.TMUX) return `${sequence}\x1bPtmux;${sequence.replaceAll('\x1b', '\x1b\x1b')}\x1b\\`;
  if (env.STY) return (sequence.match(/[\s\S]{1,76}/g) ?? []).map((part) => `\x1bP${part}\x1b\\`).join('');
  return sequence;
}
