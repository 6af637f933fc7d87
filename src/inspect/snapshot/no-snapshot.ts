import type { BoltFile } from '../../collector/etcd-files/bolt/bolt-file.ts';
import { hasBoltPages } from '../../collector/etcd-files/bolt/meta.ts';
import { type Step, stepText } from '../../model/basics/step.ts';
import { someOf } from '../../model/files/packed.ts';
import { otherSnapshot } from '../../model/files/remedies.ts';
import { shellWord } from '../../system/input/file-kinds.ts';
import { decodeText, isText } from '../../system/input/text.ts';
import { runInSlices } from '../../system/slices.ts';

/** Why a file gives no database. `damaged`: it was one, or was to be one. `closed`: one may be in it. `other`: it is something else. */
export type NoSnapshot = {
  readonly state: 'damaged' | 'closed' | 'other';
  /** As it follows the name of the file. */
  readonly text: string;
  readonly steps: readonly Step[];
};

/** What it is and what to do first, in one line. */
export const noSnapshotLine = ({ text, steps }: NoSnapshot): string =>
  [text, ...steps.slice(0, 1).map(stepText)].join(': ');

export const damaged = (text: string): NoSnapshot => ({ state: 'damaged', text, steps: otherSnapshot });

const nameOne = 'pass a snapshot, a database or a data directory';

export const other = (what: string, step: Step = nameOne): NoSnapshot => ({
  state: 'other',
  text: `it is ${what}, not an etcd snapshot`,
  steps: [step],
});

/** For a file that cannot be opened. The fix becomes a step, so that it can be pasted. */
export const closed = (reason: string, fix?: Step): NoSnapshot => ({
  state: 'closed',
  text: `not verified: ${reason}`,
  steps: fix ? [fix] : [],
});

type TextKind = { readonly has: RegExp; readonly name: string; readonly step?: (file: string) => Step };

const failedCopy = () => 'if this should be a snapshot, the download failed: fetch it again';

/** ★ Texts that people name in place of a snapshot, by what stands at their beginning. */
const texts: readonly TextKind[] = [
  { has: /^\s*<(?:!doctype html|html|head|body)/i, name: 'an HTML page', step: failedCopy },
  { has: /^\s*<(?:\?xml|Error>)/, name: 'an XML document', step: failedCopy },
  {
    has: /^\{.{0,200}"etcdoc\/recording\//,
    name: 'an etcdoc recording',
    step: (file) => ({ where: 'to read it', command: `etcdoc report ${file}` }),
  },
  { has: /^-----BEGIN [A-Z ]{0,30}(?:CERTIFICATE|KEY)/m, name: 'a certificate or a key' },
  {
    has: /"level": ?"|\d [DINWEC] \| /,
    name: 'a log',
    step: (file) => ({ where: 'to read it', command: `etcdoc diagnose logs --log-file ${file}` }),
  },
  { has: /^\s*[{[]\s*["{]/, name: 'a JSON document' },
  { has: /^(?:---|(?:#.*\n|\n)*[\w.-]+:(?: .*)?\n[ \w.-]+:)/, name: 'a YAML document' },
];

const toldBy = 4096;

/** What a file is that begins so, and has neither a valid meta page nor a kind that is known. */
export function noSnapshotIn(beginning: Buffer, path: string): NoSnapshot {
  if (beginning.length === 0) return damaged('the file is empty');
  if (hasBoltPages(beginning)) return damaged('it is a database with a corrupt or truncated header');
  if (beginning.every((byte) => byte === 0))
    return damaged('the file has only zeros where the database header should be');
  if (!isText(beginning))
    return {
      state: 'closed',
      text: 'not verified: it is neither an etcd database nor a file type that etcdoc knows',
      steps: [`if it is an encrypted snapshot, decrypt it first; otherwise ${nameOne}`],
    };
  const text = decodeText(beginning.subarray(0, toldBy));
  const kind = texts.find(({ has }) => has.test(text));
  return other(kind?.name ?? 'a text file', kind?.step?.(shellWord(path)));
}

/** What a database of bolt is that etcd has not written. Undefined for one of etcd, and where its buckets cannot be read. */
export async function otherProgramOf(bolt: BoltFile): Promise<NoSnapshot | undefined> {
  const names = await runInSlices(bolt.bucketNames());
  if (names === undefined || names.includes('key')) return undefined;
  const buckets = names.length === 0 ? 'no buckets' : `buckets: ${someOf(names.map((name) => name.slice(0, 40)))}`;
  return other(`a bolt database of another program (${buckets})`);
}
