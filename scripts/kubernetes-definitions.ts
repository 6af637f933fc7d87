import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { forms } from '../src/diagnostics/object/protobuf/forms.ts';
import { type GoField, type GoMessage, messagesIn } from './kubernetes-definitions/go-module.ts';
import { definitionsFile, modules, newest, oldestMinor, versionOf } from './kubernetes-definitions/modules.ts';
import { say } from './steps.ts';

// Writes the names and types of the fields of Kubernetes' objects, from its Go modules. Needs Go, which fetches them and checks their sums.
// src/diagnostics/object/protobuf/definitions.ts says how to read the file.

type Release = { readonly minor: number; readonly messages: ReadonlyMap<string, GoMessage> };

/** The newest first. */
const releases = Array.from({ length: newest.minor - oldestMinor + 1 }, (_, back) => releaseOf(newest.minor - back));

const names = new Set(
  releases.flatMap(({ messages }) => [...messages].flatMap(([name, { isKind }]) => (isKind ? [name] : []))),
);
const lines = new Map<string, string>();
// What is added while the set is gone through is gone through too.
for (const name of names) {
  const fields = fieldsOf(name);
  for (const { type } of fields) if (type.includes('.') && !(type in forms)) names.add(type);
  lines.set(name, fields.map((field) => textOf(name, field)).join(', '));
}

const messages = Object.fromEntries([...lines].sort(([a], [b]) => (a < b ? -1 : 1)));
const file = { oldest: oldestMinor, newest: newest.minor, messages };
writeFileSync(new URL(`../${definitionsFile}`, import.meta.url), `${JSON.stringify(file, null, 2)}\n`);
say(`wrote ${definitionsFile}: ${lines.size} messages of Kubernetes 1.${oldestMinor} to 1.${newest.minor}`);

function releaseOf(minor: number): Release {
  const wanted = modules.filter(({ inEveryRelease }) => inEveryRelease || minor === newest.minor);
  const directories = wanted.map(({ name }): [string, string] => {
    const words = ['mod', 'download', '-json', `${name}@${versionOf(minor)}`];
    return [name, JSON.parse(execFileSync('go', words, { cwd: tmpdir(), encoding: 'utf8' })).Dir];
  });
  return { minor, messages: messagesIn(new Map(directories)) };
}

/** The fields that a message ever had. Where a number or a name was used twice, the later use counts. */
function fieldsOf(message: string): readonly GoField[] {
  const fields: GoField[] = [];
  for (const field of releases.flatMap(({ messages }) => messages.get(message)?.fields ?? []))
    if (!fields.some(({ number, name }) => number === field.number || (name && name === field.name)))
      fields.push(field);
  return fields.sort((a, b) => a.number - b.number);
}

function textOf(message: string, { number, name, type, shape, omits }: GoField): string {
  const history = releases.flatMap(({ minor, messages }) => {
    const found = messages.get(message);
    return found ? [{ minor, ...found, field: found.fields.find((one) => one.number === number) }] : [];
  });
  const isList = history[0]?.isList;
  if (name === undefined && !isList) throw new Error(`field ${number} of ${message} has no name: it needs a form`);
  const isGone = history[0]?.field === undefined;
  const always = history.filter(({ field }) => field?.shape === '' && field.type !== 'bytes').map(({ minor }) => minor);
  const isUsual = always.length === (shape === '' && type !== 'bytes' ? history.length : 0);
  const ownPrefix = message.slice(0, message.lastIndexOf('.') + 1);
  return [
    number,
    isList ? '=' : name || '...',
    shape + (type.startsWith(ownPrefix) ? type.slice(ownPrefix.length - 1) : type),
    ...(isGone || omits === 'zero' ? ['omitzero'] : omits === 'nothing' && name ? ['shown'] : []),
    ...(isUsual ? [] : [spanOf(always)]),
  ].join(' ');
}

/** `17-24`; `0-0` for none. */
function spanOf(minors: readonly number[]): string {
  const [first = 0, last = 0] = [minors.at(-1), minors[0]];
  if (minors.length > 0 && last - first + 1 !== minors.length) throw new Error(`releases with a gap: ${minors}`);
  return `${first}-${last}`;
}
