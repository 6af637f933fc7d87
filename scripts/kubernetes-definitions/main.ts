import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { messageCodecs } from '../../src/tools/diagnostics/object/protobuf/codecs.ts';
import { printStatus } from '../shared/steps.ts';
import { type GoField, type GoMessage, readGoMessages } from './go-module.ts';
import { definitionsFile, modules, newestRelease, oldestMinor, toModuleVersion } from './modules.ts';

// Extracts the field names and types of Kubernetes objects. Needs Go to download and verify the modules.
// src/tools/diagnostics/object/protobuf/definitions.ts documents the output format.

type Release = { readonly minor: number; readonly messages: ReadonlyMap<string, GoMessage> };

/** Newest first. */
const releases = Array.from({ length: newestRelease.minor - oldestMinor + 1 }, (_, offset) =>
  loadRelease(newestRelease.minor - offset),
);

const formerNames = findFormerNames();

const names = new Set(
  releases.flatMap(({ messages }) => [...messages].flatMap(([name, { isKind }]) => (isKind ? [name] : []))),
);
const lines = new Map<string, string>();
// The loop also visits the names that it adds to the set.
for (const name of names) {
  const fields = mergeFields(name);
  for (const { type } of fields) if (type.includes('.') && !(type in messageCodecs)) names.add(type);
  lines.set(name, fields.map((field) => formatField(name, field)).join(', '));
}

const messages = Object.fromEntries([...lines].sort(([a], [b]) => (a < b ? -1 : 1)));
const file = { oldest: oldestMinor, newest: newestRelease.minor, messages };
writeFileSync(new URL(`../../${definitionsFile}`, import.meta.url), `${JSON.stringify(file, null, 2)}\n`);
printStatus(
  `wrote ${definitionsFile}: ${lines.size} messages of Kubernetes 1.${oldestMinor} to 1.${newestRelease.minor}`,
);

function loadRelease(minor: number): Release {
  const selected = modules.filter(({ inEveryRelease }) => inEveryRelease || minor === newestRelease.minor);
  const directories = selected.map(({ name }): [string, string] => {
    const args = ['mod', 'download', '-json', `${name}@${toModuleVersion(minor)}`];
    return [name, JSON.parse(execFileSync('go', args, { cwd: tmpdir(), encoding: 'utf8' })).Dir];
  });
  return { minor, messages: readGoMessages(new Map(directories)) };
}

/** Maps each message that was introduced as the new type of an existing field to the type that it replaced. */
function findFormerNames(): ReadonlyMap<string, string> {
  const pairs = releases.flatMap(({ messages }, index) => {
    const older = releases[index + 1]?.messages;
    return [...messages].flatMap(([message, { fields }]) =>
      fields.flatMap(({ number, name, type }) => {
        const former = older?.get(message)?.fields.find((field) => field.number === number && field.name === name);
        return former && older?.has(former.type) && !older.has(type) ? [[type, former.type] as const] : [];
      }),
    );
  });
  return new Map(pairs);
}

/** Before a message existed, objects were stored with the one that it replaced. */
function findMessage({ minor, messages }: Release, name: string): GoMessage | undefined {
  const existsLater = releases.some((other) => other.minor > minor && other.messages.has(name));
  return messages.get(name) ?? (existsLater ? messages.get(formerNames.get(name) ?? name) : undefined);
}

/** Returns the fields of a message across all releases. If a number or name was reused, the latest use wins. */
function mergeFields(message: string): readonly GoField[] {
  const fields: GoField[] = [];
  for (const field of releases.flatMap((release) => findMessage(release, message)?.fields ?? []))
    if (!fields.some(({ number, name }) => number === field.number || (name && name === field.name)))
      fields.push(field);
  return fields.sort((a, b) => a.number - b.number);
}

function formatField(message: string, { number, name, type, shape, omits }: GoField): string {
  const history = releases.flatMap((release) => {
    const { minor } = release;
    const found = findMessage(release, message);
    return found ? [{ minor, ...found, field: found.fields.find((candidate) => candidate.number === number) }] : [];
  });
  const isList = history[0]?.isList;
  if (name === undefined && !isList) throw new Error(`field ${number} of ${message} has no name: it needs a form`);
  const isRemoved = history[0]?.field === undefined;
  // An object that was stored with the replaced message must not show this field as null.
  const isLateAddition = shape === '*' && formerNames.has(message) && history.at(-1)?.field === undefined;
  const isShown = omits === 'nothing' && name && !isLateAddition;
  const alwaysEncodedIn = history
    .filter(({ field }) => field?.shape === '' && field.type !== 'bytes')
    .map(({ minor }) => minor);
  const isImpliedByShape = alwaysEncodedIn.length === (shape === '' && type !== 'bytes' ? history.length : 0);
  const packagePrefix = message.slice(0, message.lastIndexOf('.') + 1);
  return [
    number,
    isList ? '=' : name || '...',
    shape + (type.startsWith(packagePrefix) ? type.slice(packagePrefix.length - 1) : type),
    ...listOmitOptions(isRemoved || omits === 'zero', Boolean(isShown)),
    ...(isImpliedByShape ? [] : [formatMinorRange(alwaysEncodedIn)]),
  ].join(' ');
}

/** Returns a range such as `17-24`, or `0-0` for an empty list. */
function formatMinorRange(minors: readonly number[]): string {
  const [first = 0, last = 0] = [minors.at(-1), minors[0]];
  if (minors.length > 0 && last - first + 1 !== minors.length) throw new Error(`releases with a gap: ${minors}`);
  return `${first}-${last}`;
}

function listOmitOptions(omitsZero: boolean, isShown: boolean): readonly string[] {
  if (omitsZero) return ['omitzero'];
  return isShown ? ['shown'] : [];
}
