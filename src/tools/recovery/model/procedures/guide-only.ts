import { getRescuePaths } from '../evidence.ts';
import { createStage, type Stage } from '../guide.ts';
import { renderStep } from '../steps/step-record.ts';
import { describeCopy, requireSameData, undoRebuild } from './common-steps.ts';
import type { RebuildContext, RecoveryProcedure } from './procedure.ts';

/** For a distribution whose own controller has to perform the recovery. */
export const createGuideProcedure = (quorumHint: string, memberHint: string): RecoveryProcedure => ({
  addsMember: () => true,
  rebuild: (context) => [
    createLiveCopyStage(context),
    createStage('start', "Follow the distribution's guide", [
      'Copy the data and the backups off this host',
      `etcdoc can neither guard nor undo that restore. ${context.loss}`,
      quorumHint,
    ]),
  ],
  remove: () => [memberHint],
  join: ({ target }) => [`Add ${target.label} as a new control-plane node. The distribution adds the member`],
  manualUndo:
    "If you have restored nothing, the data is unchanged. Otherwise follow the distribution's guide. Any copy of the old data is next to the data directory, in the directory whose name ends in -rescue",
});

/** Without quorum the database does not change, so it can be copied while etcd runs. */
export function createLiveCopyStage(context: RebuildContext): Stage<'copy'> {
  const { self, host, local, isCopied } = context;
  const title = `Copy the data of ${self.label}`;
  if (isCopied) return createStage('copy', title, [], { isDone: true });
  const { requires, commands } = describeCopy(context);
  const step = renderStep({
    host: self,
    paths: host,
    requires: [requireSameData(context), ...requires],
    commands,
    effect: `This ${local ? 'copies the data to' : 'creates'} ${getRescuePaths(host.dataDir).workDir}. The data does not change.`,
    undo: undoRebuild,
  });
  return createStage('copy', title, [step]);
}
