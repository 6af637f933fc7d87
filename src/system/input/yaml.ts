import {
  CORE_SCHEMA,
  constructFromEvents,
  EVENT_ID,
  type Event,
  mergeTag,
  parseEvents,
  type Schema,
  YAMLException,
} from 'js-yaml';
import { aliasLimitReason, maxAliasedLength } from '../../util/yaml-limit.ts';

/** `json` allows duplicate keys. */
type LoadOptions = { readonly schema?: Schema; readonly json?: boolean; readonly maxDepth?: number };

/** Returns the documents. Supports merge keys, as kubectl does. Throws a `YAMLException`. */
export function loadYamlDocuments(source: string, options: LoadOptions): unknown[] {
  const { schema = CORE_SCHEMA, json = false, ...parserOptions } = options;
  const events = parseEvents(source, parserOptions);
  const offset = findAliasOverLimit(source, events);
  if (offset !== undefined) YAMLException.throwAt(source, offset, aliasLimitReason);
  return constructFromEvents(events, { source, schema: schema.withTags(mergeTag), json });
}

/** A separator and a space. */
const minNodeLength = 2;

/** Returns the offset of the alias that exceeds the limit. js-yaml limits only their number, not their size. */
export function findAliasOverLimit(source: string, events: readonly Event[]): number | undefined {
  const anchors = new Map<string, { length: number }>();
  const open: { readonly start: number; length: number }[] = [];
  let [length, aliasedLength] = [0, 0];
  for (const event of events) {
    if (event.type === EVENT_ID.POP) {
      const node = open.pop();
      if (node !== undefined) node.length = length - node.start;
      continue;
    }
    const anchor = 'anchorStart' in event && event.anchorStart >= 0 && source.slice(event.anchorStart, event.anchorEnd);
    if (event.type === EVENT_ID.ALIAS) {
      const expanded = anchors.get(anchor || '')?.length ?? 0;
      length += expanded;
      aliasedLength += expanded;
      if (aliasedLength > maxAliasedLength) return event.anchorStart;
      continue;
    }
    // An alias to a collection that is still open expands without end.
    const node = { start: length, length: Number.POSITIVE_INFINITY };
    if (anchor) anchors.set(anchor, node);
    if (event.type === EVENT_ID.SCALAR) node.length = minNodeLength + event.valueEnd - event.valueStart;
    else open.push(node);
    length += event.type === EVENT_ID.SCALAR ? node.length : minNodeLength;
  }
  return undefined;
}
