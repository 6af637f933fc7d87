import type { Level } from '../../../../model/core/severity.ts';
import { formatStep, isPresent, type Step } from '../../../../model/core/step.ts';
import type { OpenQuestion, SavedFinding } from './evidence.ts';

/** Lists a remedy once, even if several findings share it. */
export function listRemedies(findings: readonly SavedFinding[]): readonly Step[] {
  // Hashes that cannot be compared are no problem, but their reader needs the right command.
  const relevant = findings.filter(({ severity, check }) => severity !== 'info' || check === 'hash-mismatch');
  return [...new Map(relevant.map(({ remedy }) => [formatStep(remedy), remedy])).values()];
}

/** Lists the steps that answer what the files leave open. */
export const listNextSteps = (level: Level, questions: readonly OpenQuestion[]): readonly Step[] =>
  [
    ...questions.map(({ step }) => step),
    level === 'unknown' && {
      where: "Ask for each member's whole metrics page. On the nodes of kubeadm, RKE2 and K3s",
      command: 'curl http://127.0.0.1:2381/metrics',
    },
    level === 'unknown' && {
      where: 'If etcdctl is installed (K3s has none), also ask for the output of',
      command: 'etcdctl member list; etcdctl endpoint status --cluster -w json',
    },
  ].filter(isPresent);
