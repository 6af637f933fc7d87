import type { Verdict } from '../../../model/core/report.ts';
import { levelRank } from '../../../model/core/severity.ts';
import type { InspectedFile } from '../../../tools/inspect/model/assess.ts';
import { compareFiles, type FileComparison } from '../../../tools/inspect/model/compare.ts';
import type { ClusterClaim } from '../../../tools/inspect/model/contradictions.ts';
import { getReadableParts } from '../../../tools/inspect/model/inspection.ts';
import type { ReportPart } from '../../../tools/inspect/report/combined-report.ts';
import {
  fileLevelLabels,
  formatFileComparison,
  formatFileDetails,
  formatInspectReport,
  toFileJson,
} from '../../../tools/inspect/report/inspect-report.ts';

export type DataPart = ReportPart & { readonly comparison?: FileComparison | undefined };

/** Reports on snapshots, databases, WALs and data directories, and compares them if there are several. */
export function buildDataPart(files: readonly InspectedFile[], verbose: boolean): DataPart | undefined {
  const [worst] = files.toSorted((a, b) => levelRank[b.assessment.level] - levelRank[a.assessment.level]);
  if (worst === undefined) return undefined;
  const common = {
    title: 'Data',
    json: files.map(toFileJson),
    claims: files.flatMap(listClaims),
    isIncomplete: files.some(({ inspection }) => inspection.packed?.fault !== undefined),
  };
  if (files.length === 1) {
    const { level, headline, steps } = worst.assessment;
    const details = formatFileDetails(worst, { verbose });
    return { ...common, level, label: fileLevelLabels[level], headline, steps, details };
  }
  const comparison = compareFiles(files);
  const { level, headline } = addWorstFile(comparison, worst);
  const reports = verbose ? files.map((file) => formatInspectReport(file, { verbose })) : [];
  const details = [formatFileComparison(comparison), ...reports].join('\n');
  const isIncomplete =
    common.isIncomplete || [comparison, ...files.map(({ assessment }) => assessment)].some(isUnknown);
  return { ...common, level, label: fileLevelLabels[level], headline, steps: [], details, comparison, isIncomplete };
}

const isUnknown = ({ level }: Verdict): boolean => level === 'unknown';

/** The comparison passes if one copy is usable, but the verdict is about all of them. */
function addWorstFile(comparison: FileComparison, { inspection, assessment }: InspectedFile): Verdict {
  if (levelRank[assessment.level] <= levelRank[comparison.level]) return comparison;
  return { level: assessment.level, headline: `${inspection.path}: ${assessment.headline} ${comparison.headline}` };
}

function listClaims({ inspection }: InspectedFile): ClusterClaim[] {
  const clusterId = getReadableParts(inspection).wal?.clusterId;
  return clusterId === undefined ? [] : [{ source: inspection.path, clusterId }];
}
