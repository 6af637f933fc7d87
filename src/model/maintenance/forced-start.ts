import type { ForcedStart, SettingOrigin } from '../sample/next-start.ts';
import type { MemberSample } from '../sample/sample.ts';
import type { Facts } from '../view/facts.ts';
import type { MemberView } from '../view/view.ts';

/** Prefers the settings that were read on the member's host. Its command line says nothing about later edits. */
export function findForcedStart({ host, flags }: MemberSample): ForcedStart | undefined {
  if (host?.nextStart !== undefined) return host.nextStart.forced;
  return flags?.forcesNewCluster ? { kind: 'flag', file: undefined } : undefined;
}

/** A config file is read again at each start, even where its path on the host is unknown. */
export const isForcedStartCertain = ({ kind, file, needsReload }: ForcedStart): boolean =>
  file !== undefined || (kind === 'config-key' && !needsReload);

/** `text` is a predicate for the member: "has ...". */
export function describeForcedStart(forced: ForcedStart): { readonly text: string; readonly remedy: string } {
  const setting = formatForcedSetting(forced);
  const effect = 'which drops all other members at every start';
  if (isForcedStartCertain(forced)) {
    const file = forced.file ?? 'its config file';
    return {
      text: `has ${setting} in ${file}, ${effect}`,
      remedy: `remove the setting ${setting} from ${file}${nextStep(forced)}`,
    };
  }
  const text = `was started with ${setting}, ${effect}`;
  if (forced.needsReload)
    return {
      text: `${text}; its files no longer have it, but systemd can still hold the old unit`,
      remedy: 'run systemctl daemon-reload on its host. If this message remains, restart etcd there',
    };
  return {
    text,
    remedy: `remove the setting ${setting} from the unit, manifest or script that starts etcd, then restart etcd. The change is visible only after that restart`,
  };
}

/** Matches the settings of RKE2 and K3s that force a new cluster. */
export const forcingSettings = 'cluster-reset|force-new-cluster';

const plainSettings = {
  flag: '--force-new-cluster',
  variable: 'ETCD_FORCE_NEW_CLUSTER',
  'config-key': 'force-new-cluster',
};

function formatForcedSetting({ kind, option }: ForcedStart): string {
  if (option === undefined) return plainSettings[kind];
  return option === 'cluster-reset' ? option : `force-new-cluster under ${option}`;
}

function nextStep({ option, isInUnit }: ForcedStart): string {
  if (isInUnit) return ', then run systemctl daemon-reload';
  // The distribution keeps passing the old value to etcd until it restarts itself.
  return option === undefined || option === 'cluster-reset' ? '' : ', then restart the service that reads that file';
}

type ForcedMember = {
  readonly member: MemberView;
  readonly origin: SettingOrigin;
  /** False if only the running process is known to have the setting, so it could have been removed since. */
  readonly isCertain: boolean;
  /** A sentence that names the member, the setting and its file. */
  readonly reason: string;
  /** The whole fix, including a daemon-reload or a restart if one is needed. */
  readonly remedy: string;
};

/** The members whose next start would, or could, drop all other members. Settings that were not seen do not count. */
export const listForcedMembers = ({ members }: Pick<Facts, 'members'>): readonly ForcedMember[] =>
  members.flatMap((member) => {
    const forced = findForcedStart(member.sample);
    if (forced === undefined) return [];
    const { text, remedy } = describeForcedStart(forced);
    const origin = { kind: forced.kind, file: forced.file };
    return { member, origin, isCertain: isForcedStartCertain(forced), reason: `${member.label} ${text}`, remedy };
  });
