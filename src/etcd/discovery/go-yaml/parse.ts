import { isRecord } from '../../../util/json.ts';
import { aliasLimitReason, maxAliasedLength } from '../../../util/yaml-limit.ts';
import {
  getLinePrefix,
  isAtDocumentEnd,
  isAtPattern,
  takePattern,
  type YamlCursor,
  YamlSyntaxError,
} from './cursor.ts';
import { readBlockScalar, readPlainScalar, readQuotedScalar, resolveYamlScalar, type YamlContext } from './scalars.ts';

/** Returns what is wrong with a top-level entry, if anything. */
export type YamlEntryCheck = (key: string, value: unknown) => string | undefined;

/**
 * Parses a config file as go-yaml v2 does for etcd, the kubelet, K3s and k0s. Throws a `YamlSyntaxError`. js-yaml
 * implements YAML 1.2, so it rejects files that they accept, such as etcd's sample, and merges keys differently.
 */
export function parseGoYaml(source: string, check?: YamlEntryCheck): Readonly<Record<string, unknown>> {
  const text = source.replace(/\r\n?|[\x85\u2028\u2029]/g, '\n');
  const parser: Parser = { text, offset: 0, depth: 0, aliasedLength: 0, anchors: new Map(), keyOffsets: new Map() };
  do skipSpace(parser);
  while (takePattern(parser, /%(?:YAML|TAG).*/y));
  takePattern(parser, /---(?![^ \t\n])/y);
  skipSpace(parser);
  const start = parser.offset;
  // Go ignores everything after the first top-level node.
  const root = parseBlockNode(parser, -1, 'value');
  if (root === null && seekBlockToken(parser) < 0) return {};
  if (!isRecord(root)) throw new YamlSyntaxError(parser, expectedEntry, start);
  for (const [key, value] of Object.entries(root)) {
    const problem = check?.(key, value);
    if (problem !== undefined) throw new YamlSyntaxError(parser, problem, parser.keyOffsets.get(root)?.get(key));
  }
  return root;
}

type Parser = YamlCursor & {
  depth: number;
  /** The number of characters that the aliases so far would expand to. */
  aliasedLength: number;
  readonly anchors: Map<string, { value?: unknown; length?: number }>;
  readonly keyOffsets: Map<object, ReadonlyMap<string, number>>;
};

type Entry = { readonly key: unknown; readonly value: unknown; readonly offset: number };

/** What precedes a node: `key:`, `-`, or the `?` or `:` of an explicit entry. */
type Slot = 'value' | 'item' | 'explicit';

// Any user can start a process that names a config file, so the cost of parsing is bounded.
const maxDepth = 200;
const maxKeyLength = 1024;

const expectedEntry = 'expected "key: value"';
const itemMark = /-(?![^ \t\n])/y;
const keyMark = /\?(?![^ \t\n])/y;
const valueMark = /[ \t]*:(?![^ \t\n])/y;
const property = /&[\w-]+|![^ \t\n]*/y;
const implicitKey =
  /^(?:[&!]\S*[ \t]+){0,2}(?:(?:"(?:[^"\\\n]|\\.)*"|'(?:[^'\n]|'')*')[ \t]*|[^ \t\n"'[{&!|>#](?:(?![ \t]#).)*?)?:(?![^ \t\n])/;

function parseBlockNode(parser: Parser, indent: number, slot: Slot, tag?: string): unknown {
  const column = seekBlockToken(parser);
  const isItem = isAtPattern(parser, itemMark);
  const canAlignWithParent = isItem ? slot !== 'item' : isAtPattern(parser, /[|>]/y);
  if (column < 0 || column < indent + (canAlignWithParent ? 0 : 1)) return resolveTagged('', tag);
  if (isItem || isAtPattern(parser, keyMark) || isAtImplicitKey(parser)) {
    if (slot === 'value' && !isFirstInLine(parser))
      throw new YamlSyntaxError(parser, 'a value with ": " or a leading "- " needs quotes');
    return descend(parser, () => (isItem ? parseBlockSequence : parseBlockMapping)(parser, column));
  }
  if (isAtPattern(parser, property))
    return parseWithProperty(parser, tag, (next) => parseBlockNode(parser, indent, slot, next));
  if (isAtPattern(parser, /[|>]/y)) return resolveTagged(readBlockScalar(parser, indent), tag ?? '!!str');
  return parseInlineNode(parser, indent, tag);
}

function parseBlockSequence(parser: Parser, indent: number): unknown[] {
  const items: unknown[] = [];
  while (takePattern(parser, itemMark)) {
    items.push(parseBlockNode(parser, indent, 'item'));
    if (!seekSibling(parser, indent)) break;
  }
  return items;
}

function parseBlockMapping(parser: Parser, indent: number): unknown {
  const entries: Entry[] = [];
  do {
    const { offset } = parser;
    if (takePattern(parser, keyMark)) {
      const key = parseBlockNode(parser, indent, 'explicit');
      const hasValue = seekSibling(parser, indent) && takePattern(parser, valueMark);
      entries.push({ offset, key, value: hasValue ? parseBlockNode(parser, indent, 'explicit') : null });
      continue;
    }
    const key = isAtImplicitKey(parser) ? parseInlineNode(parser, indent) : undefined;
    if (key === undefined || !takePattern(parser, valueMark)) throw new YamlSyntaxError(parser, expectedEntry);
    entries.push({ offset, key, value: parseBlockNode(parser, indent, 'value') });
  } while (seekSibling(parser, indent));
  return buildMapping(parser, entries);
}

/** Parses an alias, a flow collection, or a plain or quoted scalar. */
function parseInlineNode(parser: Parser, context: YamlContext, tag?: string): unknown {
  skipSpace(parser);
  if (isAtPattern(parser, property))
    return parseWithProperty(parser, tag, (next) => parseInlineNode(parser, context, next));
  if (isAtPattern(parser, /\*/y)) return parseAlias(parser);
  if (isAtPattern(parser, /[[{]/y)) return descend(parser, () => parseFlowCollection(parser));
  if (isAtPattern(parser, /['"]/y)) return resolveTagged(readQuotedScalar(parser), tag ?? '!!str');
  if (context === 'flow' && isAtPattern(parser, /[,:\]}]/y)) return resolveTagged('', tag);
  if (isAtPattern(parser, /[,\]}&|>%@`]|-[ \t\n]/y)) throw new YamlSyntaxError(parser, 'unexpected character');
  return resolveTagged(readPlainScalar(parser, context), tag);
}

function parseFlowCollection(parser: Parser): unknown {
  const start = parser.offset;
  const opener = takePattern(parser, /./y);
  const closer = opener === '[' ? /\]/y : /\}/y;
  const entries: (Entry & { readonly isPair: boolean })[] = [];
  for (skipSpace(parser); !takePattern(parser, closer); skipSpace(parser)) {
    const { offset } = parser;
    const isExplicit = takePattern(parser, /\?/y) !== undefined;
    const key = parseInlineNode(parser, 'flow');
    skipSpace(parser);
    const hasValue = takePattern(parser, /:/y) !== undefined;
    const value = hasValue ? parseInlineNode(parser, 'flow') : null;
    entries.push({ offset, key, value, isPair: isExplicit || hasValue });
    skipSpace(parser);
    if (takePattern(parser, /,/y) || isAtPattern(parser, closer)) continue;
    const isUnclosed = !parser.text.includes(opener === '[' ? ']' : '}', parser.offset);
    if (isUnclosed) throw new YamlSyntaxError(parser, `"${opener}" is not closed`, start);
    throw new YamlSyntaxError(parser, 'expected a comma or a closing bracket', offset);
  }
  if (opener === '{') return buildMapping(parser, entries);
  return entries.map((entry) => (entry.isPair ? buildMapping(parser, [entry]) : entry.key));
}

/** The last of several equal keys wins. Contrary to the YAML specification, so does a later merge key. */
function buildMapping(parser: Parser, entries: readonly Entry[]): unknown {
  const merged = entries.flatMap((entry): readonly Entry[] => {
    const { key, value, offset } = entry;
    if (typeof key === 'object') throw new YamlSyntaxError(parser, 'a key is not a string', offset);
    if (key !== '<<' || isAtPattern({ text: parser.text, offset }, /['"]|!(?!!merge)\S/y)) return [entry];
    const sources = [value].flat().reverse();
    if (!sources.every(isRecord)) throw new YamlSyntaxError(parser, '"<<" needs a mapping', offset);
    return sources.flatMap(Object.entries).map(([name, item]) => ({ key: name, value: item, offset }));
  });
  const mapping = Object.fromEntries(merged.map(({ key, value }) => [key, value]));
  parser.keyOffsets.set(mapping, new Map(merged.map(({ key, offset }) => [String(key), offset])));
  return mapping;
}

/** Reads an anchor or a tag, and then the node that it belongs to. */
function parseWithProperty(parser: Parser, tag: string | undefined, parseNode: (tag?: string) => unknown): unknown {
  const name = takePattern(parser, property) ?? '';
  if (name.startsWith('!')) return descend(parser, () => parseNode(name));
  const anchor = {};
  parser.anchors.set(name.slice(1), anchor);
  const start = parser.offset + parser.aliasedLength;
  const value = descend(parser, () => parseNode(tag));
  Object.assign(anchor, { value, length: parser.offset + parser.aliasedLength - start });
  return value;
}

function parseAlias(parser: Parser): unknown {
  const { value, length } = parser.anchors.get(takePattern(parser, /\*[\w-]*/y)?.slice(1) ?? '') ?? {};
  if (length === undefined) throw new YamlSyntaxError(parser, 'an alias ("*") has no anchor');
  parser.aliasedLength += length;
  if (parser.aliasedLength > maxAliasedLength) throw new YamlSyntaxError(parser, aliasLimitReason);
  return value;
}

/** A scalar with an unknown tag is a string. */
function resolveTagged(text: string, tag: string | undefined): unknown {
  const name = tag?.replace(/^!<tag:yaml\.org,2002:(\w+)>$/, '!!$1');
  if (name === '!!binary') return Buffer.from(text, 'base64').toString();
  return name === undefined || /^!!(?:null|bool|int|float)$/.test(name) ? resolveYamlScalar(text) : text;
}

function descend(parser: Parser, parseNode: () => unknown): unknown {
  parser.depth += 1;
  if (parser.depth > maxDepth) throw new YamlSyntaxError(parser, 'nesting is too deep');
  const value = parseNode();
  parser.depth -= 1;
  return value;
}

/** Advances to the next token, and returns whether it continues the block at `indent`. */
function seekSibling(parser: Parser, indent: number): boolean {
  const column = seekBlockToken(parser);
  if (column <= indent) return column === indent;
  // An overindented key continues the previous value up to its colon.
  const isMisaligned = isFirstInLine(parser) || isAtPattern(parser, valueMark);
  throw new YamlSyntaxError(parser, isMisaligned ? 'wrong indentation' : 'unexpected text after a value');
}

/** Advances to the next token and returns its column, or -1 at the end of the document. */
function seekBlockToken(parser: Parser): number {
  skipSpace(parser);
  if (isAtDocumentEnd(parser)) return -1;
  const prefix = getLinePrefix(parser);
  if (/^ *\t[ \t]*$/.test(prefix)) throw new YamlSyntaxError(parser, 'a tab is used for indentation');
  return prefix.length;
}

function skipSpace(parser: Parser): void {
  while (takePattern(parser, /[ \t\n]+|#.*/y));
}

const isFirstInLine = (parser: Parser): boolean => /^ *$/.test(getLinePrefix(parser));

function isAtImplicitKey({ text, offset }: Parser): boolean {
  const key = implicitKey.exec(text.slice(offset, offset + maxKeyLength + 2))?.[0];
  return key !== undefined && key.length <= maxKeyLength + 1;
}
