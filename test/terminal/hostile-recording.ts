import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { onTestFinished } from 'vitest';
import { resolveRecording } from './top.ts';

type RecordingLine = {
  readonly sample?: {
    readonly members: { name: string; error?: string; status?: { version: string; errors: string[] } }[];
    marks?: { at: number; text: string }[];
    readonly at: number;
  };
};

const esc = '\x1b';

/** Text that, unless sanitized, changes the window title, screen, colors, cursor or text direction, or is invisible. */
export const hostileTexts = [
  `${esc}]0;taken over\x07${esc}[2J${esc}[31;41mred`,
  `\u009b2Jc1\u009d0;taken over\u009c${esc}[5;5Hmoved${esc}[?25h${esc}[?1049l\r\n\t\b`,
  `\u202eright to left\u2066 zero\u200bwidth\u200d\ufeff 成員 ｗｉｄｅ 👩‍👩‍👧 e\u0301\u0301`,
] as const;

/**
 * Writes a copy of the member-killed recording with hostile text in every name, version, error and mark. Returns its
 * path. The file is deleted after the test.
 */
export function writeHostileRecording(): string {
  const directory = mkdtempSync(join(tmpdir(), 'etcdoc-hostile-'));
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
  const path = join(directory, 'hostile.ndjson');
  const lines = gunzipSync(readFileSync(resolveRecording('member-killed')))
    .toString('utf8')
    .trimEnd()
    .split('\n');
  writeFileSync(path, `${lines.map((line) => JSON.stringify(injectHostileText(JSON.parse(line)))).join('\n')}\n`);
  return path;
}

function injectHostileText(line: RecordingLine): RecordingLine {
  line.sample?.members.forEach((member, index) => {
    const text = hostileTexts[index % hostileTexts.length] ?? '';
    member.name = `${index}${text}`;
    if (member.error !== undefined) member.error = `${text}${member.error}${hostileTexts.join(' ')}`;
    if (member.status) {
      member.status.version = `3.5.16${text}`;
      member.status.errors.push(`${text} alarm`);
    }
  });
  if (line.sample) line.sample.marks = [{ at: line.sample.at, text: hostileTexts.join('') }];
  return line;
}
