import {
  EVENT_ID,
  type Event,
  getScalarValue,
  parseEvents,
  SCALAR_STYLE,
  type ScalarEvent,
  YAMLException,
} from 'js-yaml';
import { findAliasOverLimit } from '../../system/input/yaml.ts';
import { UsageError } from '../../text/errors.ts';
import { findSecrets, noteSecrets } from '../../text/secrets.ts';
import { aliasLimitReason } from '../../util/yaml-limit.ts';

/** A YAML value whose scalars are all still strings. */
export type YamlNode =
  YamlScalar | { readonly items: readonly YamlEntry[] } | { readonly entries: readonly YamlEntry[] };

export type YamlScalar = {
  readonly text: string;
  /** True for an unquoted empty value, `null` or `~`. */
  readonly isNull?: boolean;
  /** Whether YAML consumed adjacent text as syntax: a comment, an anchor or a block indicator. */
  readonly isTruncated?: boolean;
};

/** A mapping entry or list item. `line` starts at 1. `isMerged` marks entries from `<<`, which can be overridden. */
export type YamlEntry = {
  readonly key: string;
  readonly line: number;
  readonly node: YamlNode;
  readonly isMerged?: boolean;
};

export const quotingHint = 'put it in single quotes, and double any quote inside';

/** Parses a file with at most one document. Errors never include a value, which could be a password. */
export function parseYamlTree(text: string, file: string): YamlNode | undefined {
  const fail = (line: number, problem: string, hint: string): never => {
    throw new UsageError(`${file} line ${line}`, problem, hint);
  };
  const parsed = readEvents(text, fail);
  const aliasOffset = findAliasOverLimit(text, parsed);
  if (aliasOffset !== undefined)
    fail(text.slice(0, aliasOffset).split('\n').length, aliasLimitReason, 'use fewer aliases');
  const events = parsed.values();
  const anchors = new Map<string, YamlNode>();
  let [scanned, line] = [0, 1];
  const sliceSource = (start: number, end: number) => (start < 0 ? undefined : text.slice(start, end));

  function* readChildren(): Generator<Event> {
    for (let next = events.next(); !next.done && next.value.type !== EVENT_ID.POP; next = events.next()) {
      const start = getStartOffset(next.value);
      for (; scanned < start; scanned += 1) if (text[scanned] === '\n') line += 1;
      yield next.value;
    }
  }

  function readNode(event: Event, keyEnd = text.length): YamlNode {
    if (!('anchorStart' in event)) return { text: '', isNull: true };
    const anchor = sliceSource(event.anchorStart, event.anchorEnd);
    if (event.type === EVENT_ID.ALIAS)
      return anchors.get(anchor ?? '') ?? fail(line, 'a value starts with *, but no anchor has that name', quotingHint);
    const tag = sliceSource(event.tagStart, event.tagEnd) ?? '';
    if (!/^(!|!!(str|int|float|bool|null|map|seq))?$/.test(tag))
      fail(line, 'a value starts with !, which YAML reads as a tag', quotingHint);
    const node = event.type === EVENT_ID.SCALAR ? readScalar(text, event, tag, keyEnd) : readCollection(event);
    if ('text' in node && node.text.includes('\ufffd')) fail(line, 'a value is not UTF-8', 'save the file as UTF-8');
    if (anchor !== undefined) anchors.set(anchor, node);
    return node;
  }

  function readCollection({ type }: Event): YamlNode {
    if (type === EVENT_ID.MAPPING) return { entries: readMapping() };
    return { items: Array.from(readChildren(), (item, index) => ({ key: `${index}`, line, node: readNode(item) })) };
  }

  function readMapping(): YamlEntry[] {
    const pairs: YamlEntry[] = [];
    const keys = new Set<string>();
    const childEvents = readChildren();
    for (const event of childEvents) {
      const lineNo = line;
      const name = readNode(event);
      if (!('text' in name)) return fail(lineNo, 'a key is not a string', 'fill in the template, or quote the value');
      if (keys.has(name.text)) fail(lineNo, 'duplicated mapping key', 'correct the YAML');
      keys.add(name.text);
      noteSecrets(findSecrets(name.text));
      const node = readNode(childEvents.next().value, 'valueEnd' in event ? event.valueEnd : undefined);
      const previous = pairs.at(-1);
      if (previous?.key === 'password' && previous.line === lineNo && 'valueEnd' in event && !hasColon(event.valueEnd))
        fail(lineNo, 'a comma cuts the password short', quotingHint);
      if (name.text === '<<') pairs.push(...expandMerge(node, lineNo));
      else pairs.push({ key: name.text, line: lineNo, node });
    }
    // The mapping's own keys win over merged ones, and earlier merges win over later ones.
    const byRank = [...pairs.filter((pair) => pair.isMerged).reverse(), ...pairs.filter((pair) => !pair.isMerged)];
    return [...new Map(byRank.map((pair) => [pair.key, pair])).values()];
  }

  const hasColon = (keyEnd: number): boolean => /^["']? *:/.test(text.slice(keyEnd, keyEnd + 80));

  function expandMerge(node: YamlNode, lineNo: number): YamlEntry[] {
    return ('items' in node ? node.items.map((item) => item.node) : [node]).flatMap((source) =>
      'entries' in source
        ? source.entries.map((entry) => ({ ...entry, isMerged: true }))
        : fail(lineNo, '<< is not followed by a mapping', 'use <<: *NAME'),
    );
  }

  let root: YamlNode | undefined;
  for (const _document of readChildren()) {
    for (const event of readChildren()) {
      const lineNo = line;
      const node = readNode(event);
      if ('text' in node && node.isNull) continue;
      if (root !== undefined) fail(lineNo, 'a second document starts here', 'remove the --- above it');
      root = node;
    }
  }
  return root;
}

function getStartOffset(event: Event): number {
  const start = 'start' in event ? event.start : -1;
  const offset = 'valueStart' in event ? event.valueStart : start;
  return offset < 0 && 'anchorStart' in event ? event.anchorStart : offset;
}

function readScalar(source: string, event: ScalarEvent, tag: string, keyEnd: number): YamlScalar {
  const text = getScalarValue(source, event);
  if (event.style === SCALAR_STYLE.SINGLE_QUOTED || event.style === SCALAR_STYLE.DOUBLE_QUOTED)
    return { text, isTruncated: event.anchorStart >= 0 };
  if (event.style !== SCALAR_STYLE.PLAIN) return { text, isTruncated: true };
  // An empty value has no position. After its key, `# text` is a comment, but `#text` could be the intended value.
  const hasComment =
    event.valueEnd < 0
      ? /^["']?: +#\S/.test(source.slice(keyEnd, keyEnd + 80))
      : /^[ \t]+#/.test(source.slice(event.valueEnd, event.valueEnd + 80));
  return {
    text,
    isNull: tag !== '!!str' && /^(|~|null|Null|NULL)$/.test(text),
    isTruncated:
      hasComment || event.anchorStart >= 0 || tag === '!' || source.slice(event.valueStart, event.valueEnd) !== text,
  };
}

const missingSpace = /^ *[A-Za-z_]+:[^ \t/]/;

/** Common syntax mistakes as [pattern, reason, hint]. */
const syntaxMistakes: readonly (readonly [RegExp, string, string])[] = [
  [/^\s*(```|~~~)/, 'this is a Markdown code fence', 'remove the line'],
  [/^ *\t/, 'this line is indented with a tab', 'indent with spaces'],
  [/^ *\u00a0|:\u00a0/, 'this line contains a non-breaking space', 'replace it with a plain space'],
  [/\{\{/, 'a template was not filled in', 'fill it in, or quote the value'],
  [/^[^:]*: +("[^"]*|'[^']*)$/, 'a quote is not closed', `close it, or ${quotingHint}`],
  [missingSpace, 'there is no space after the colon', 'use KEY: VALUE'],
];

/** Whether a `key: value` line fails to parse alone. Lists and mappings can span lines, but passwords cannot. */
function hasBadValue(line: string): boolean {
  if (!/^ *[\w.-]+: +[^\s[{]|^ *[\w.]*password: /.test(line)) return false;
  try {
    parseEvents(line.trim(), {});
    return false;
  } catch {
    return true;
  }
}

function readEvents(text: string, fail: (line: number, problem: string, hint: string) => never): Event[] {
  try {
    return parseEvents(text, {});
  } catch (error) {
    if (!(error instanceof YAMLException)) throw error;
    const lines = text.split('\n', (error.mark?.line ?? 0) + 1);
    // The parser can fail several lines after the fence, quote or bracket that caused the error.
    const earlier = lines.findIndex((line) => line.startsWith('```') || missingSpace.test(line) || hasBadValue(line));
    const index = earlier < 0 ? lines.length - 1 : earlier;
    const [, problem, hint] = syntaxMistakes.find(([pattern]) => pattern.test(lines[index] ?? '')) ?? [];
    if (problem === undefined && earlier >= 0)
      fail(index + 1, 'the value contains a YAML special character', quotingHint);
    // Cut the reason where it starts to quote the input.
    const [reason = ''] = error.reason.split(/: | ["!]/, 1);
    return fail(index + 1, problem ?? reason, hint ?? 'correct the YAML');
  }
}
