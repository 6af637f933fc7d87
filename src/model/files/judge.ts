import type { Inspected } from './inspected.ts';
import { judgeDatabase, judgeOutline } from './judge-database.ts';
import { judgeLog } from './judge-log.ts';
import { judgeMember } from './judge-member.ts';
import type { FileJudgement } from './judgement.ts';
import { packedNotes } from './packed.ts';

/** The verdict on what was found under a path. */
export function judgeInspected(inspected: Inspected): FileJudgement {
  const { packed } = inspected;
  if (inspected.kind === 'database') return judgeDatabase(inspected.database, packedNotes(packed, inspected.database));
  if (inspected.kind === 'outline')
    return judgeOutline(inspected.outline, packedNotes(packed, inspected.outline), packed?.unpack);
  if (inspected.kind === 'log') return judgeLog(inspected.log);
  if (inspected.kind === 'member') return judgeMember(inspected.member);
  const { broken, text, steps } = inspected.why;
  return { level: broken ? 'critical' : 'unknown', headline: text, notes: packedNotes(packed), steps };
}
