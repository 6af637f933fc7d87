import * as z from 'zod';
import type { AutoDiagnostics, LoggedStall } from '../../model/sample/auto-diagnostics.ts';
import { type FieldsOf, seconds, text, time } from './recorded-fields.ts';

const stall = z.object({ memberId: text, at: time, seconds } satisfies FieldsOf<LoggedStall>);

export const autoDiagnostics = z.object({ diskStalls: z.array(stall).optional() } satisfies FieldsOf<AutoDiagnostics>);
