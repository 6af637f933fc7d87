import { joinLabels } from '../../../util/format.ts';
import { gateResults } from '../../core/gate-result.ts';
import { inEtcdArg } from '../../core/step.ts';
import { isFlagAccepted } from '../../releases/etcd-flags.ts';
import { getDefaultSnapshotCount, v2Releases } from '../../releases/upgrade-facts.ts';
import { compareVersions } from '../../sample/versions.ts';
import {
  liveCheckRemedy,
  type UpgradeContext,
  type UpgradeMember,
  type UpgradeRule,
  type V2Leftovers,
} from './context.ts';

const { no, unknown } = gateResults;

export const v2Rules: readonly UpgradeRule[] = [
  checkV2Keys,
  checkV2Api,
  checkV2Requests,
  checkMemberList,
  checkV2Coverage,
];

/** Whether the target rejects v2 data that this version tolerates. */
export const needsV2Check = (version: string, target: string): boolean =>
  dropsV2Store(version, target) || (rejectsAllRequests(target) && !rejectsAllRequests(version));

/**
 * All members have the same raft log, but take their raft snapshots at different times. Another member's files
 * therefore prove a member clean (`inferred`) only if it must have taken a snapshot since the last v2 request.
 */
export function getV2Coverage(
  member: UpgradeMember,
  { members, target, conditions }: UpgradeContext,
): 'checked' | 'inferred' | 'not-needed' | 'unchecked' {
  if (!needsV2Check(member.version, target)) return 'not-needed';
  if (member.data !== undefined) return 'checked';
  const isProof = ({ data, snapshotCount = 0 }: UpgradeMember) => {
    if (data === undefined || hasRejectedKeys(member, data, target)) return false;
    const interval = member.snapshotCount ?? Math.max(snapshotCount, getDefaultSnapshotCount(member.version));
    const canHavePurgedRequests = conditions.v2 !== false || rejectsAllRequests(target);
    const lastSuspect = Math.max(getLastRejectedIndex(data, target), canHavePurgedRequests ? data.purgedIndex : 0);
    return lastSuspect === 0 || member.appliedIndex - interval > lastSuspect;
  };
  return member.dataProblem === undefined && members.some(isProof) ? 'inferred' : 'unchecked';
}

const isAtLeast = (version: string, release: string) => compareVersions(version, release) >= 0;

const dropsV2Store = (version: string, target: string) =>
  isAtLeast(target, v2Releases.rejectsData) && !isAtLeast(version, v2Releases.rejectsData);

const rejectsAllRequests = (version: string) =>
  isAtLeast(version, v2Releases.rejectsInternalRequests) && !isAtLeast(version, v2Releases.skipsInternalRequests);

const getLastRejectedIndex = (data: V2Leftovers, target: string) =>
  rejectsAllRequests(target) ? data.lastRequestIndex : data.lastClientRequestIndex;

const skipCheckFlag = 'v2-deprecation=write-only-skip-check';

function hasRejectedKeys({ version, settings }: UpgradeMember, data: V2Leftovers, target: string): boolean {
  // With a config file, etcd ignores flags and variables.
  const files = settings.filter(({ kind }) => kind === 'config-key');
  const effective = files.length > 0 ? files : settings;
  const skipsCheck =
    isFlagAccepted(skipCheckFlag, target) && effective.some(({ flags }) => flags.includes(skipCheckFlag));
  if (skipsCheck || !dropsV2Store(version, target)) return false;
  return data.hasKeys || (data.hasAuthDirectories && !isAtLeast(target, v2Releases.acceptsEmptyAuth));
}

const forceSnapshot = `restart one member at a time with --snapshot-count=1 ${inEtcdArg} to force a raft snapshot`;

/** While the v2 API is enabled, even /health writes a v2 request to the WAL. */
function checkV2Api({ members, target }: UpgradeContext) {
  const serving = members.filter(({ version, servesV2 }) => servesV2 && dropsV2Store(version, target));
  const text = `the v2 API is enabled on ${joinLabels(serving)}, and a request to it can crash ${target}`;
  const remedy = 'delete any v2 keys, then remove --enable-v2 or ETCD_ENABLE_V2 and restart one member at a time';
  return [serving.length > 0 && no('v2-api', text, remedy)];
}

function checkV2Keys({ members, target }: UpgradeContext) {
  const affected = members.filter((member) => member.data && hasRejectedKeys(member, member.data, target));
  const text = `${target} does not start with the v2 keys or users in the raft snapshot of ${joinLabels(affected)}`;
  const remedy = affected.some(({ data }) => data?.hasKeys)
    ? `copy what you need and delete them through the v2 API, then ${forceSnapshot}`
    : `choose ${v2Releases.acceptsEmptyAuth} or later`;
  return [affected.length > 0 && no('v2-keys', text, remedy)];
}

function checkV2Requests({ members, target }: UpgradeContext) {
  const affected = members.filter(
    ({ version, data }) =>
      data && needsV2Check(version, target) && getLastRejectedIndex(data, target) > data.snapshotIndex,
  );
  const text = `${target} crashes on the v2 requests in the WAL of ${joinLabels(affected)}`;
  const remedy = rejectsAllRequests(target) ? `choose ${v2Releases.skipsInternalRequests} or later` : forceSnapshot;
  return [affected.length > 0 && no('v2-requests', text, remedy)];
}

function checkMemberList({ facts, members, target }: UpgradeContext) {
  if (facts.clusterId === undefined) return [];
  const toKey = (list: V2Leftovers['members']) =>
    list
      .map(({ id, learner }) => `${id} ${learner}`)
      .toSorted()
      .join();
  const live = toKey([...facts.members.map(({ sample }) => sample), ...(facts.unpolled ?? [])]);
  const affected = members.filter(
    ({ version, data }) => data && dropsV2Store(version, target) && toKey(data.members) !== live,
  );
  const text = `${target} would use the member list in the database of ${joinLabels(affected)}, which differs from the current one`;
  const remedy = 'restart the member with the latest 3.5, which repairs the list; replace the member if that fails';
  return [affected.length > 0 && no('member-list-mismatch', text, remedy)];
}

function checkV2Coverage(context: UpgradeContext) {
  const unchecked = context.members.filter((member) => getV2Coverage(member, context) === 'unchecked');
  if (unchecked.length === 0) return [];
  const problem = unchecked.find(({ dataProblem }) => dataProblem !== undefined)?.dataProblem;
  const text = `the v2 data of ${joinLabels(unchecked)} was not checked${problem === undefined ? '' : ` (${problem})`}`;
  const hosts = context.members.some(({ data }) => data)
    ? 'each of those hosts'
    : "a member's host, or pass --data-dir";
  return [unknown('v2-unchecked', text, context.isReplay ? liveCheckRemedy : `run this check as root on ${hosts}`)];
}
