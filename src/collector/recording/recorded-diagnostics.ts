import * as z from 'zod';
import type {
  AutoDiagnostics,
  KeyspaceSample,
  LoggedExit,
  LoggedStall,
  LoggedWarning,
  UnfinishedStart,
} from '../../model/sample/auto-diagnostics.ts';
import { bytes, type FieldsOf, seconds, text, time, value } from './recorded-fields.ts';

const stall = z.object({ memberId: text, at: time, seconds } satisfies FieldsOf<LoggedStall>);

const exit = z.object({
  memberId: text.optional(),
  name: text.optional(),
  at: time,
  kind: text,
  subject: text.optional(),
  text,
  count: value,
  hasRestarted: z.boolean(),
  hitStartLimit: z.boolean().optional(),
  dataDir: text.optional(),
  walDir: text.optional(),
  manifest: text.optional(),
} satisfies FieldsOf<LoggedExit>);

const warning = z.object({
  memberId: text.optional(),
  count: value,
  text,
  title: text.optional(),
  advice: text.optional(),
} satisfies FieldsOf<LoggedWarning>);

const start = z.object({
  memberId: text.optional(),
  at: time,
  lastLine: text,
  title: text.optional(),
  advice: text.optional(),
} satisfies FieldsOf<UnfinishedStart>);

const keyspace = z.object({
  resource: text,
  keys: value,
  bytes,
  totalBytes: bytes.optional(),
  secrets: value,
  inUseBytes: bytes,
} satisfies FieldsOf<KeyspaceSample>);

export const autoDiagnostics = z.object({
  diskStalls: z.array(stall).optional(),
  exits: z.array(exit).optional(),
  warnings: z.array(warning).optional(),
  starts: z.array(start).optional(),
  keyspace: keyspace.optional(),
} satisfies FieldsOf<AutoDiagnostics>);
