import {
  EVENT_ID,
  type Event,
  getScalarValue,
  parseEvents,
  SCALAR_STYLE,
  type ScalarEvent,
  YAMLException,
} from 'js-yaml';
import { UsageError } from '../../text/errors.ts';

/** A value of YAML as it is written: no scalar is a number, a switch or a date yet. */
export type YamlNode = YamlText | { readonly items: readonly YamlEntry[] } | { readonly entries: readonly YamlEntry[] };

type YamlText = {
  readonly text: string;
  /** Nothing, `null` or `~`, without quotes. */
  readonly isNull?: boolean;
  /** Whether YAML has taken something beside it for its own: a comment, an anchor, the sign of a block. */
  readonly isCut?: boolean;
};

/** A key, or the index in a list, with its line, from 1. One that `<<` has brought gives way to those of the mapping itself. */
export type YamlEntry = {
  readonly key: string;
  readonly line: number;
  readonly node: YamlNode;
  readonly isMerged?: boolean;
};

export const inQuotes = 'put it in single quotes, and double any quote inside';

/** The one document of a file; undefined without any. No error repeats a value: it may be a password. */
export function yamlTree(text: string, file: string): YamlNode | undefined {
  const refuse = (line: number, why: string, cure: string): never => {
    throw new UsageError(`${file} line ${line}`, why, cure);
  };
  const events = eventsOf(text, refuse).values();
  const anchors = new Map<string, YamlNode>();
  let [counted, line] = [0, 1];

  function* children(): Generator<Event> {
    for (let next = events.next(); !next.done && next.value.type !== EVENT_ID.POP; next = events.next()) {
      const { value } = next;
      const at = 'valueStart' in value ? value.valueStart : 'start' in value ? value.start : -1;
      const start = at < 0 && 'anchorStart' in value ? value.anchorStart : at;
      for (; counted < start; counted += 1) if (text[counted] === '\n') line += 1;
      yield value;
    }
  }

  function nodeOf(event: Event, keyEnd = text.length): YamlNode {
    if (!('anchorStart' in event)) return { text: '', isNull: true };
    const anchor = event.anchorStart < 0 ? undefined : text.slice(event.anchorStart, event.anchorEnd);
    if (event.type === EVENT_ID.ALIAS)
      return anchors.get(anchor ?? '') ?? refuse(line, 'a value starts with *, but no anchor has that name', inQuotes);
    const tag = event.tagStart < 0 ? '' : text.slice(event.tagStart, event.tagEnd);
    if (!/^(!|!!(str|int|float|bool|null|map|seq))?$/.test(tag))
      refuse(line, 'a value starts with !, which YAML reads as a tag', inQuotes);
    const node: YamlNode =
      event.type === EVENT_ID.SCALAR
        ? textOf(text, event, tag, keyEnd)
        : event.type === EVENT_ID.MAPPING
          ? { entries: entries() }
          : { items: Array.from(children(), (item, at) => ({ key: `${at}`, line, node: nodeOf(item) })) };
    if (anchor !== undefined) anchors.set(anchor, node);
    return node;
  }

  function entries(): YamlEntry[] {
    const all: YamlEntry[] = [];
    const keys = new Set<string>();
    const inside = children();
    for (const event of inside) {
      const at = line;
      const name = nodeOf(event);
      if (!('text' in name)) return refuse(at, 'a key is not a string', 'fill in the template, or quote the value');
      if (keys.has(name.text)) refuse(at, 'duplicated mapping key', 'correct the YAML');
      keys.add(name.text);
      const node = nodeOf(inside.next().value, 'valueEnd' in event ? event.valueEnd : undefined);
      const before = all.at(-1);
      if (before?.key === 'password' && before.line === at && 'valueEnd' in event && !hasColon(event.valueEnd))
        refuse(at, 'a comma cuts the password short', inQuotes);
      if (name.text === '<<') all.push(...merged(node, at));
      else all.push({ key: name.text, line: at, node });
    }
    // Of the keys of one name the last counts: that of the mapping itself, else that of the first mapping merged.
    const byRank = [...all.filter((one) => one.isMerged).reverse(), ...all.filter((one) => !one.isMerged)];
    return [...new Map(byRank.map((one) => [one.key, one])).values()];
  }

  const hasColon = (keyEnd: number): boolean => /^["']? *:/.test(text.slice(keyEnd, keyEnd + 80));

  function merged(node: YamlNode, at: number): YamlEntry[] {
    return ('items' in node ? node.items.map((item) => item.node) : [node]).flatMap((one) =>
      'entries' in one
        ? one.entries.map((entry) => ({ ...entry, isMerged: true }))
        : refuse(at, '<< is not followed by a mapping', 'use <<: *NAME'),
    );
  }

  let found: YamlNode | undefined;
  for (const _document of children()) {
    for (const event of children()) {
      const at = line;
      const node = nodeOf(event);
      if ('text' in node && node.isNull) continue;
      if (found !== undefined) refuse(at, 'a second document starts here', 'remove the --- above it');
      found = node;
    }
  }
  return found;
}

function textOf(source: string, event: ScalarEvent, tag: string, keyEnd: number): YamlText {
  const text = getScalarValue(source, event);
  if (event.style === SCALAR_STYLE.SINGLE_QUOTED || event.style === SCALAR_STYLE.DOUBLE_QUOTED)
    return { text, isCut: event.anchorStart >= 0 };
  if (event.style !== SCALAR_STYLE.PLAIN) return { text, isCut: true };
  // An empty value has no place of its own. Behind its key, `# words` is a comment and `#word` may be meant as the value.
  const hasComment =
    event.valueEnd < 0
      ? /^["']?: +#\S/.test(source.slice(keyEnd, keyEnd + 80))
      : /^[ \t]+#/.test(source.slice(event.valueEnd, event.valueEnd + 80));
  return {
    text,
    isNull: tag !== '!!str' && /^(|~|null|Null|NULL)$/.test(text),
    isCut:
      hasComment || event.anchorStart >= 0 || tag === '!' || source.slice(event.valueStart, event.valueEnd) !== text,
  };
}

const withoutSpace = /^ *[A-Za-z_]+:[^ \t/]/;

/** ★ What in a line keeps YAML from reading it, and what to do. */
const faults: readonly (readonly [RegExp, string, string])[] = [
  [/^\s*(```|~~~)/, 'this is a Markdown code fence', 'remove the line'],
  [/^ *\t/, 'this line is indented with a tab', 'indent with spaces'],
  [/^ *\u00a0|:\u00a0/, 'this line contains a non-breaking space', 'replace it with a plain space'],
  [/\{\{/, 'a template was not filled in', 'fill it in, or quote the value'],
  [/^[^:]*: +("[^"]*|'[^']*)$/, 'a quote is not closed', `close it, or ${inQuotes}`],
  [withoutSpace, 'there is no space after the colon', 'use KEY: VALUE'],
];

/** Whether a line is `key: value`, and YAML cannot read the value by itself. A list or a mapping may go on below, a password does not. */
function hasBadValue(line: string): boolean {
  if (!/^ *[\w.-]+: +[^\s[{]|^ *[\w.]*password: /.test(line)) return false;
  try {
    parseEvents(line.trim(), {});
    return false;
  } catch {
    return true;
  }
}

function eventsOf(text: string, refuse: (line: number, why: string, cure: string) => never): Event[] {
  try {
    return parseEvents(text, {});
  } catch (error) {
    if (!(error instanceof YAMLException)) throw error;
    const lines = text.split('\n', (error.mark?.line ?? 0) + 1);
    // The parser may stumble lines later than where a fence, a quote or a bracket begins.
    const earlier = lines.findIndex((line) => line.startsWith('```') || withoutSpace.test(line) || hasBadValue(line));
    const at = earlier < 0 ? lines.length - 1 : earlier;
    const [, why, cure] = faults.find(([sign]) => sign.test(lines[at] ?? '')) ?? [];
    if (why === undefined && earlier >= 0) refuse(at + 1, 'the value contains a YAML special character', inQuotes);
    // What the parser quotes stands behind one of these signs.
    const [reason = ''] = error.reason.split(/: | ["!]/, 1);
    return refuse(at + 1, why ?? reason, cure ?? 'correct the YAML');
  }
}
