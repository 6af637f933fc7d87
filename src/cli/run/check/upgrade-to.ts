import type { LocalConnection } from '../../../etcd/wal/local-connection.ts';
import type { DiagnosticResult } from '../../../model/core/diagnostic.ts';
import { assessUpgrade, resolveUpgradeTarget } from '../../../model/maintenance/upgrade/gate.ts';
import type { ExitCode } from '../../../model/summary/verdict.ts';
import { shortenNamesInResult } from '../../../model/view/short-names.ts';
import type { ClusterView } from '../../../model/view/view.ts';
import { buildCheckReport } from '../../../report/check-json.ts';
import { adjustExitCode, type ReportOptions } from '../../../report/report-options.ts';
import { formatUpgradeAnswer, toUpgradeJson, type UpgradeBackup } from '../../../report/upgrade-report.ts';
import { formatJson, redactUrls } from '../../../text/clean.ts';
import { errorMessage } from '../../../text/errors.ts';
import { type BackupData, backupDiagnostic } from '../../../tools/diagnostics/backup/backup.ts';
import { collectDiagnosticResult } from '../../../tools/diagnostics/run.ts';
import { collectUpgradeEvidence } from '../../../tools/inspect/upgrade/collect-evidence.ts';
import type { ConnectionPlan } from '../../options/connection-plan.ts';
import { createConnector } from '../../options/read-connection.ts';
import { checkBackupsFlag } from '../../options/readable-files.ts';
import { print } from '../../process/standard-output.ts';
import { openProgress } from '../progress.ts';

export type UpgradeFlags = {
  readonly backups?: string | undefined;
  readonly replay?: string | undefined;
  readonly output: 'text' | 'json';
};

const exitCodes = { yes: 0, no: 1, unknown: 3 } as const;

/** `check --upgrade-to VERSION`: the returned function reads what the samples lack, and prints the answer. */
export async function createUpgradeReporter(
  requested: string,
  { backups, replay, output }: UpgradeFlags,
  plan: ConnectionPlan,
) {
  await checkBackupsFlag(backups);

  async function readHosts(view: ClusterView) {
    if (replay !== undefined) return { evidence: undefined, backup: withoutBackup('not available in replay') };
    const connection = await createConnector(plan)();
    const progress = openProgress();
    try {
      progress.show('reading settings and data ...');
      const evidence = await collectUpgradeEvidence(view, resolveUpgradeTarget(requested, view.versions), connection);
      progress.show('verifying backups ...');
      return { evidence, backup: await findBackup(view, connection, backups) };
    } finally {
      progress.clear();
    }
  }

  return async (view: ClusterView, options: ReportOptions): Promise<ExitCode> => {
    const { evidence, backup } = await readHosts(view);
    const assessment = assessUpgrade(view, requested, { ...options, evidence });
    const exitCode = adjustExitCode(exitCodes[assessment.answer], options);
    const report =
      output === 'json'
        ? formatJson({ ...buildCheckReport(view, options), exitCode, upgrade: toUpgradeJson(assessment, backup) }, 2)
        : formatUpgradeAnswer(shortenNamesInResult(assessment, view), backup);
    await print(redactUrls(report));
    return exitCode;
  };
}

/** Backups often live on other hosts, so the result never changes the answer. */
async function findBackup(view: ClusterView, connection: LocalConnection, backups: string | undefined) {
  try {
    const { signal } = new AbortController();
    return toBackup(await collectDiagnosticResult(backupDiagnostic, { view, connection, backups }, signal));
  } catch (error) {
    return withoutBackup(`not checked: ${errorMessage(error)}`);
  }
}

function toBackup({ headline, data }: DiagnosticResult<BackupData>): UpgradeBackup {
  if (data === null) return withoutBackup(`not checked: ${headline}`);
  const { snapshots, newest, points } = data;
  const snapshot = snapshots.find(({ path }) => path === newest);
  if (snapshot === undefined) return withoutBackup(headline);
  const problems = points.map(({ overdue, text }) => (overdue ? 'a new snapshot is overdue' : text));
  return { path: snapshot.path, ageSeconds: snapshot.ageSeconds, problem: problems.join('; ') || null };
}

const withoutBackup = (problem: string): UpgradeBackup => ({ path: null, ageSeconds: null, problem });
