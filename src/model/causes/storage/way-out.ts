import { formatBytes, formatInteger } from '../../../util/format.ts';
import { clamp } from '../../../util/math.ts';
import { addRemark, disruptive, prefixStep } from '../../core/step.ts';
import type { KeyspaceSample } from '../../sample/auto-diagnostics.ts';
import { isAlarmActive } from '../../view/alarms.ts';
import { listUnavailableVoters } from '../../view/quorum.ts';
import { suggestQuota } from '../../view/quota.ts';
import { adviseSetting, toQuotaGoal } from '../../view/settings.ts';
import type { MemberView } from '../../view/view.ts';
import { type CauseContext, detail, type PossibleCause } from '../cause-definition.ts';

type Steps = PossibleCause['steps'];

/** The only resources for which a deletion is printed, because nothing depends on them. */
const disposableResources: readonly { readonly pattern: RegExp; readonly cost: string }[] = [
  { pattern: /^events$/, cost: 'kubectl then shows no past events' },
  {
    // Trivy's compliance reports hold settings.
    pattern: /^(?!clustercompliance)[a-z]*reports\.((reports\.)?kyverno\.io|wgpolicyk8s\.io|aquasecurity\.github\.io)$/,
    cost: 'their results are missing until the next scan',
  },
];

/** The prefix goes into a command, and a shorter one would cover other resources. */
const plainPrefix = /^\/[a-z.]+\/([a-z\d.-]+\/)+$/;
/** etcd blocks other writes during a deletion, and reads every deleted value for the API server's watch. */
const batch = { maxKeys: 10_000, bytes: 16 * 2 ** 20 };
/** If one namespace has this share of the keys, the deletion is limited to it. */
const mainNamespaceShare = 0.75;

/** The largest resource, if it has most of the bytes of the current keys. */
export function findFillingResource({ moment }: CauseContext): KeyspaceSample | undefined {
  const keyspace = moment.sample.diagnostics?.keyspace;
  if (keyspace === undefined) return undefined;
  const { bytes, totalBytes = bytes, inUseBytes } = keyspace;
  return bytes >= 0.5 * totalBytes && bytes >= 0.3 * inUseBytes ? keyspace : undefined;
}

/** Leaves out the group of a custom resource. */
export const getShortResource = ({ resource, prefix }: KeyspaceSample): string =>
  prefix === undefined ? resource : resource.replace(/\..*/, '');

/** The ways out of a database that its current keys fill. `reclaim` frees the space of deleted keys. */
export function adviseWayOut(context: CauseContext, member: MemberView, reclaim: Steps): Steps {
  const { commands } = context;
  const resource = findFillingResource(context);
  const deletion = resource && adviseDeletion(context, member, resource);
  const raise = adviseLargerQuota(context, member, deletion !== undefined);
  const lookUp = commands.keyspace();
  if (deletion) return [...deletion, ...reclaim, ...raise, detail(lookUp)];
  const remove = `${raise.length > 0 ? 'Or have' : 'Have'} the owner of ${resource ? `the ${getShortResource(resource)}${resource.prefix ? '' : ' keys'}` : 'the keys'} delete those that are not needed`;
  return [...raise, prefixStep(`${remove}. To find them`, lookUp), ...reclaim];
}

function adviseDeletion({ commands }: CauseContext, member: MemberView, keyspace: KeyspaceSample): Steps | undefined {
  const { resource, prefix, namespace, keys, bytes } = keyspace;
  const cost = disposableResources.find(({ pattern }) => pattern.test(resource))?.cost;
  const only = typeof namespace === 'object' && namespace.keys >= mainNamespaceShare * keys ? namespace : undefined;
  const range = only ? `${prefix}${only.name}/` : `${prefix}`;
  if (cost === undefined || !plainPrefix.test(range)) return undefined;
  const batchKeys = clamp(Math.floor((batch.bytes * keys) / bytes / 10) * 10, 10, batch.maxKeys);
  const objects = only ? `the ${getShortResource(keyspace)} in ${only.name}` : `all ${getShortResource(keyspace)}`;
  const [step, ...alternatives] = commands.deleteKeys(range, batchKeys);
  const remark = `${formatInteger(only?.keys ?? keys)} keys in batches; safe to run again`;
  return [
    prefixStep(`before you delete ${objects}, save a snapshot`, commands.snapshot(member), ', '),
    prefixStep(`delete ${objects} (${cost})`, addRemark(step, remark), ', '),
    ...alternatives.map(detail),
  ];
}

/** A restart is not safe while another voter is down. */
function adviseLargerQuota({ view, commands }: CauseContext, member: MemberView, isAlternative: boolean): Steps {
  const bytes = suggestQuota(member);
  if (bytes === undefined || listUnavailableVoters(view).length > 0) return [];
  const goal = `${isAlternative ? 'Or keep the keys, and raise' : 'Raise'} the quota to ${formatBytes(bytes)}`;
  // A learner with the old quota would raise the alarm again.
  const members = view.members.toSorted((a, b) => Number(a.role === 'leader') - Number(b.role === 'leader'));
  return [
    ...adviseSetting(members, toQuotaGoal(bytes), (lacking) => disruptive(commands.setQuota(goal, lacking, bytes))),
    isAlarmActive(view, 'NOSPACE') && prefixStep('with the new quota, run', commands.disarm('restores writes'), ', '),
  ];
}
