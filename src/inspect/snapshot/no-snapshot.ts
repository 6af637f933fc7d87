import type { BoltFile } from '../../collector/etcd-files/bolt/bolt-file.ts';
import { hasBoltPages } from '../../collector/etcd-files/bolt/meta.ts';
import { type Step, stepText } from '../../model/basics/step.ts';
import { someOf } from '../../model/files/packed.ts';
import { otherSnapshot } from '../../model/files/remedies.ts';
import { shellWord } from '../../system/input/file-kinds.ts';
import { decodeText, isText } from '../../system/input/text.ts';
import { runInSlices } from '../../system/slices.ts';

/**
 * The reason that a file yields no database. A `damaged` file is a corrupt database, a `closed` file could contain one
 * but cannot be opened, and `other` is a different kind of file.
 */
export type NoSnapshot = {
  readonly state: 'damaged' | 'closed' | 'other';
  /** Phrased to follow the file name. */
  readonly text: string;
  readonly steps: readonly Step[];
};

/** Formats the reason and the first step as one line. */
export const noSnapshotLine = ({ text, steps }: NoSnapshot): string =>
  [text, ...steps.slice(0, 1).map(stepText)].join(': ');

export const damaged = (text: string): NoSnapshot => ({ state: 'damaged', text, steps: otherSnapshot });

const defaultAdvice = 'pass a snapshot, a database or a data directory';

export const other = (fileType: string, step: Step = defaultAdvice): NoSnapshot => ({
  state: 'other',
  text: `it is ${fileType}, not an etcd snapshot`,
  steps: [step],
});

/** For a file that cannot be opened. The fix becomes a step, so that it can be pasted. */
export const closed = (reason: string, fix?: Step): NoSnapshot => ({
  state: 'closed',
  text: `not verified: ${reason}`,
  steps: fix ? [fix] : [],
});

type TextKind = { readonly has: RegExp; readonly name: string; readonly step?: (file: string) => Step };

const adviseRefetch = () => 'if this should be a snapshot, the download failed: fetch it again';

/** Text files that users pass by mistake, recognized by their first bytes. */
const textKinds: readonly TextKind[] = [
  { has: /^\s*<(?:!doctype html|html|head|body)/i, name: 'an HTML page', step: adviseRefetch },
  { has: /^\s*<(?:\?xml|Error>)/, name: 'an XML document', step: adviseRefetch },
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

const sniffBytes = 4096;

/** Classifies a file that has neither a valid meta page nor a known signature. */
export function noSnapshotIn(head: Buffer, path: string): NoSnapshot {
  if (head.length === 0) return damaged('the file is empty');
  if (hasBoltPages(head)) return damaged('it is a database with a corrupt or truncated header');
  if (head.every((byte) => byte === 0)) return damaged('the file has only zeros where the database header should be');
  if (!isText(head))
    return {
      state: 'closed',
      text: 'not verified: it is neither an etcd database nor a file type that etcdoc knows',
      steps: [`if it is an encrypted snapshot, decrypt it first; otherwise ${defaultAdvice}`],
    };
  const text = decodeText(head.subarray(0, sniffBytes));
  const kind = textKinds.find(({ has }) => has.test(text));
  return other(kind?.name ?? 'a text file', kind?.step?.(shellWord(path)));
}

/** Recognizes another program's bbolt database. Returns undefined if it is etcd's or its buckets are unreadable. */
export async function otherProgramOf(bolt: BoltFile): Promise<NoSnapshot | undefined> {
  const names = await runInSlices(bolt.bucketNames());
  if (names === undefined || names.includes('key')) return undefined;
  const buckets = names.length === 0 ? 'no buckets' : `buckets: ${someOf(names.map((name) => name.slice(0, 40)))}`;
  return other(`a bolt database of another program (${buckets})`);
}
