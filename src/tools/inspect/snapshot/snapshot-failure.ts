import type { BoltFile } from '../../../etcd/files/bolt/bolt-file.ts';
import { hasBoltPages } from '../../../etcd/files/bolt/meta.ts';
import { formatStep, type Step } from '../../../model/core/step.ts';
import { decodeText, isText } from '../../../system/input/text.ts';
import { runInSlices } from '../../../system/slices.ts';
import { quoteShellArg } from '../../../util/strings.ts';
import { summarizeNames } from '../model/archive.ts';
import { damagedSnapshotSteps } from '../model/remedies.ts';

/**
 * The reason that a file yields no database. A `damaged` file is a corrupt database, an `unopenable` file could
 * contain one but cannot be opened, and `other` is a different kind of file.
 */
export type SnapshotFailure = {
  readonly state: 'damaged' | 'unopenable' | 'other';
  /** Phrased to follow the file name. */
  readonly text: string;
  readonly steps: readonly Step[];
  /** What an `other` file is, such as `a text file`. */
  readonly fileType?: string | undefined;
};

/** Formats the reason and the first step as one line. */
export const formatSnapshotFailure = ({ text, steps }: SnapshotFailure): string =>
  [text, ...steps.slice(0, 1).map(formatStep)].join(': ');

export function failAsDamaged(text: string): SnapshotFailure {
  return { state: 'damaged', text, steps: damagedSnapshotSteps };
}

const defaultAdvice = 'pass a snapshot, a database or a data directory';

export function failAsOtherFile(fileType: string, step: Step = defaultAdvice): SnapshotFailure {
  return { state: 'other', text: `it is ${fileType}, not an etcd snapshot`, steps: [step], fileType };
}

/** The fix becomes a step, so that it can be pasted. */
export function failAsUnopenable(reason: string, fix?: Step): SnapshotFailure {
  return { state: 'unopenable', text: `not verified: ${reason}`, steps: fix ? [fix] : [] };
}

type TextKind = { readonly pattern: RegExp; readonly name: string; readonly step?: (file: string) => Step };

const adviseRefetch = () => 'if this should be a snapshot, the download failed: fetch it again';

/** Text files that users pass by mistake, recognized by their first bytes. */
const textKinds: readonly TextKind[] = [
  { pattern: /^\s*<(?:!doctype html|html|head|body)/i, name: 'an HTML page', step: adviseRefetch },
  { pattern: /^\s*<(?:\?xml|Error>)/, name: 'an XML document', step: adviseRefetch },
  {
    pattern: /^\{.{0,200}"etcdoc\/recording\//,
    name: 'an etcdoc recording',
    step: (file) => ({ where: 'to read it', command: `etcdoc inspect ${file}` }),
  },
  { pattern: /^-----BEGIN [A-Z ]{0,30}(?:CERTIFICATE|KEY)/m, name: 'a certificate or a key' },
  {
    pattern: /"level": ?"|\d [DINWEC] \| /,
    name: 'a log',
    step: (file) => ({ where: 'to read it', command: `etcdoc inspect ${file}` }),
  },
  { pattern: /^\s*[{[]\s*["{]/, name: 'a JSON document' },
  { pattern: /^(?:---|(?:#.*\n|\n)*[\w.-]+:(?: .*)?\n[ \w.-]+:)/, name: 'a YAML document' },
];

const sniffBytes = 4096;

/** Classifies a file that has neither a valid meta page nor a known signature. */
export function classifyUnknownFile(head: Buffer, path: string): SnapshotFailure {
  if (head.length === 0) return failAsDamaged('the file is empty');
  if (hasBoltPages(head)) return failAsDamaged('it is a database with a corrupt or truncated header');
  if (head.every((byte) => byte === 0))
    return failAsDamaged('the file has only zeros where the database header should be');
  if (!isText(head))
    return failAsUnopenable(
      'it is neither an etcd database nor a file type that etcdoc knows',
      `if it is an encrypted snapshot, decrypt it first; otherwise ${defaultAdvice}`,
    );
  const text = decodeText(head.subarray(0, sniffBytes));
  const kind = textKinds.find(({ pattern }) => pattern.test(text));
  return failAsOtherFile(kind?.name ?? 'a text file', kind?.step?.(quoteShellArg(path)));
}

/** Recognizes another program's bbolt database. Returns undefined if it is etcd's or its buckets are unreadable. */
export async function detectForeignBolt(bolt: BoltFile): Promise<SnapshotFailure | undefined> {
  const names = await runInSlices(bolt.readBucketNames());
  if (names === undefined || names.includes('key')) return undefined;
  const buckets =
    names.length === 0 ? 'no buckets' : `buckets: ${summarizeNames(names.map((name) => name.slice(0, 40)))}`;
  return failAsOtherFile(`a bolt database of another program (${buckets})`);
}
