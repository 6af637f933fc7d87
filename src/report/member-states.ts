import type { MemberHealth, MemberStates } from '../model/actions/member-health.ts';
import { formatBytes, formatSeconds } from '../model/basics/format.ts';
import { isGiven } from '../model/basics/step.ts';

const healthWords: Readonly<Record<MemberHealth['health'], string>> = {
  healthy: 'is healthy',
  unhealthy: 'is NOT healthy',
  unknown: 'has unknown health',
};

/** One member in one line, so that a search of the log for its name finds all of it. */
export function memberStateText({ id, label, health, problem, seconds, status, leader }: MemberHealth): string {
  const how = [seconds !== undefined && `read in ${formatSeconds(seconds)}`, problem].filter(isGiven).join('; ');
  const facts = status && [
    `leader ${leader ?? 'none'}`,
    `revision ${status.revision}`,
    `term ${status.term}`,
    `index ${status.raftIndex}`,
    `size ${formatBytes(status.dbSizeBytes)}`,
    status.dbInUseBytes !== undefined && `in use ${formatBytes(status.dbInUseBytes)}`,
  ];
  return `${label} ${healthWords[health]} (${how}): ${[`id ${id}`, ...(facts ?? [])].filter(isGiven).join(', ')}`;
}

/** The same for scripts: ids as hex text, revision, term and index as decimal text, unknown as null. */
export const memberStatesJson = ({ before, after }: MemberStates) => ({
  before: before?.map(stateJson) ?? null,
  after: after?.map(stateJson) ?? null,
});

const stateJson = ({ id, label, health, problem, seconds, status }: MemberHealth) => ({
  id,
  name: label,
  health,
  problem: problem ?? null,
  readSeconds: seconds ?? null,
  leader: status?.leaderId ?? null,
  revision: status?.revision.toString() ?? null,
  term: status?.term.toString() ?? null,
  index: status?.raftIndex.toString() ?? null,
  sizeBytes: status?.dbSizeBytes ?? null,
  inUseBytes: status?.dbInUseBytes ?? null,
});
