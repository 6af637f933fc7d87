import * as z from 'zod';
import * as written from '../../model/sample/writes-sample.ts';
import { bytes, type FieldsOf, seconds, text, time } from './recorded-fields.ts';

// The writes counted in the WAL, as a recording stores them.

const writeCount = { puts: bytes, deletes: bytes, bytes } satisfies FieldsOf<written.WriteCount>;
const writtenKey = z.object({ key: text, writes: bytes, bytes } satisfies FieldsOf<written.WrittenKey>);
const writer = z.object({
  ...writeCount,
  resource: text,
  namespace: text.optional(),
  writer: text.optional(),
  owner: text.optional(),
  objects: bytes,
  keys: z.array(writtenKey).max(100).readonly(),
} satisfies FieldsOf<written.WriterSample>);
const node = z.object({
  name: text,
  state: z.enum(written.nodeStates),
  cordonedAt: time.optional(),
} satisfies FieldsOf<written.NodeSample>);
export const writes = z.object({
  seconds,
  memberId: text.optional(),
  index: bytes.optional(),
  writers: z.array(writer).max(1000).readonly(),
  others: z.object(writeCount),
  nodes: z.array(node).max(1000).readonly().optional(),
  unread: z.object({ entries: bytes, bytes }).optional(),
  problem: text.optional(),
} satisfies FieldsOf<written.WritesSample>);
