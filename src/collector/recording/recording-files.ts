import { readdir, realpath, stat } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { type Content, contentsOf } from '../../system/input/contents.ts';
import { standardInput } from '../../system/input/open-file.ts';
import { type Header, headerLine } from './recording-format.ts';
import { NoRecording, recordedLines, unreadable } from './recording-lines.ts';

/** A file of a recording, and how many files are missing between it and the one before. */
type RecordingFile = { readonly content: Content; readonly missingBefore: number };

/** Where a file of a recording is: `index` is its place in an archive. */
type Place = {
  readonly path: string;
  readonly index: number;
  readonly header?: Header;
  readonly entry?: string | undefined;
};

/**
 * The files of the recording that ends with this one, the oldest first: the recorder gave the earlier ones the same name and a number. They may be
 * compressed, or all in one archive. Files of another run are left out. What is not a regular file can be read only once, so it is taken alone.
 */
export async function* filesOf(path: string): AsyncGenerator<RecordingFile, void> {
  if (path === standardInput && process.stdin.isTTY)
    throw new Error('standard input is a terminal: pass the recording file');
  const places = (await isRegular(path)) ? await placesOf(path) : undefined;
  if (places === undefined) {
    for await (const content of opened(path)) yield { content, missingBefore: 0 };
    return;
  }
  // An archive is gone through again only for a file that stands before the last one.
  for (let next = 0; next < places.length; ) {
    const [from, before] = [places[next]?.path ?? path, next];
    let index = 0;
    for await (const content of opened(from)) {
      if (places[next]?.index !== index++) continue;
      // The recorder deletes the oldest files itself, so only a file missing between two others is a gap.
      yield {
        content,
        missingBefore: next === 0 ? 0 : Math.max(0, partOf(places[next]) - partOf(places[next - 1]) - 1),
      };
      next += 1;
      if (places[next]?.path !== from) break;
    }
    if (next === before) throw new Error(`cannot read the recording ${from}: it changed while it was read`);
  }
}

const partOf = (place: Place | undefined): number => place?.header?.part ?? 0;
const inOrder = (places: readonly Place[]) =>
  [...new Map(places.map((one) => [partOf(one), one])).values()].sort((a, b) => partOf(a) - partOf(b));

async function* opened(path: string): AsyncGenerator<Content, void> {
  try {
    yield* contentsOf(path);
  } catch (error) {
    throw unreadable(path, error);
  }
}

/** Undefined for a single file that is no recording: reading it tells what it is. */
async function placesOf(path: string): Promise<readonly Place[] | undefined> {
  const inside = await placesIn(path);
  const [own] = inside;
  if (own === undefined || own.entry !== undefined) return inArchive(path, inside);
  const { run, part } = own.header ?? {};
  if (run === undefined || part === undefined) return undefined;
  const earlier: Place[] = [];
  for (const file of await numbered(await realpath(path))) {
    const found = await placesIn(file).catch(() => []);
    earlier.push(
      ...found.filter((one) => one.header?.run === run && one.header.part !== undefined && partOf(one) < part),
    );
  }
  return inOrder([...earlier, own]);
}

function inArchive(path: string, inside: readonly Place[]): readonly Place[] | undefined {
  const recorded = inside.filter(({ header }) => header !== undefined);
  if (inside.length === 1 && recorded.length === 0) return undefined;
  const [first, ...others] = Map.groupBy(recorded, ({ header, index }) => header?.run ?? `file ${index}`).values();
  if (first === undefined) throw new NoRecording(`${path}: none of its ${inside.length} files is an etcdoc recording`);
  if (others.length === 0) return inOrder(first);
  const names = [first, ...others.slice(0, 2)].map((files) => inOrder(files).at(-1)?.entry);
  throw new Error(
    `${path} contains ${others.length + 1} recordings, such as ${names.join(', ')}: unpack it and pass one`,
  );
}

async function placesIn(path: string): Promise<readonly Place[]> {
  const places: Place[] = [];
  for await (const content of opened(path)) {
    const header = await headerOf(content);
    places.push({ path, index: places.length, entry: content.entry, ...(header && { header }) });
  }
  return places;
}

/** The first line of a recording; undefined when the file is no recording or cannot be read. */
async function headerOf(content: Content): Promise<Header | undefined> {
  try {
    for await (const { value } of recordedLines(content)) return headerLine.parse(value);
  } catch {
    // Reading the samples will report what is wrong with the file.
  }
  return undefined;
}

const compressed = /\.(?:gz|zst|xz|bz2|lz4|zip)$/i;

/** The files in the same directory with the same name and a number. */
async function numbered(path: string): Promise<readonly string[]> {
  const name = basename(path).replace(compressed, '');
  const names = await readdir(dirname(path)).catch(() => []);
  const isNumbered = (other: string) =>
    other.startsWith(name) && /^\.\d+$/.test(other.slice(name.length).replace(compressed, ''));
  const files = names.filter(isNumbered).map((other) => join(dirname(path), other));
  const areFiles = await Promise.all(files.map(isRegular));
  return files.filter((_, at) => areFiles[at]);
}

const isRegular = async (path: string): Promise<boolean> =>
  (await stat(path).catch(() => undefined))?.isFile() === true;
