import * as z from 'zod';
import { type FaultFact, faultFields } from '../../model/sample/fault-facts.ts';
import {
  type CaFile,
  type ClosedData,
  caFlags,
  type EtcdProcess,
  type HostSample,
  type HungFileSystem,
  hostCounters,
  hostGauges,
  processStates,
  reportedRisks,
  type StartFiles,
  type VolatileData,
  volatileStorages,
} from '../../model/sample/host-sample.ts';
import {
  type ComponentLease,
  type ControlPlaneSample,
  componentKinds,
  type MemberlessNode,
  type MemberNode,
  type PodScanSample,
  type RoleNodes,
} from '../../model/sample/kubernetes-sample.ts';
import {
  faultEffects,
  type PodError,
  type StartFault,
  type StartInspection,
  type SupervisorSample,
  supervisorStates,
} from '../../model/sample/local-node.ts';
import {
  type ForcedStart,
  forcingOptions,
  type NextStartSample,
  type SettingDifference,
  type SettingsDrift,
  settingKinds,
} from '../../model/sample/next-start.ts';
import {
  certificateUsages,
  type KnownPeer,
  type PeerCertificate,
  type PeerPortSample,
  type PeerTlsSample,
  peerTlsStates,
  portStates,
  type UnresolvedNames,
} from '../../model/sample/peer-port-sample.ts';
import {
  type ClientProbe,
  type LocalEtcd,
  type LocalNode,
  maxPolledMembers,
  type StartFlags,
} from '../../model/sample/sample.ts';
import * as writes from '../../model/sample/writes-sample.ts';
import { getOwn, isRecord } from '../../util/json.ts';
import {
  type FieldSchemas,
  recordedError,
  zNumber,
  zSeconds,
  zText,
  zTexts,
  zTime,
  zUnsigned,
} from './field-schemas.ts';

// Schemas for the optional sections of a sample: nodes, hosts, peer ports and WAL writes.

export const hungFileSystemSchema = z.object({
  mountPoint: zText,
  type: zText,
  path: zText,
  seconds: zSeconds,
} satisfies FieldSchemas<HungFileSystem>);

const podScanSchema = z.object({
  read: zUnsigned,
  total: zUnsigned.optional(),
  pause: zText.optional(),
  problem: zText.optional(),
} satisfies FieldSchemas<PodScanSample>);

export const memberNodeSchema = z.object({
  name: zText,
  cordoned: z.boolean(),
  cordonedAt: zTime.optional(),
  ready: z.boolean().optional(),
  kubeletAt: zTime.optional(),
  podsLeft: zUnsigned.optional(),
  hasAllPods: z.boolean().optional(),
  podScan: podScanSchema.optional(),
  lastPods: z.array(zText).optional(),
  evictedAt: zTime.optional(),
  isUpgrading: z.boolean().optional(),
  bootId: zText.optional(),
  addresses: zTexts.optional(),
  rebootedAt: zTime.optional(),
  previousRebootAt: zTime.optional(),
  kubeletVersion: zText.optional(),
} satisfies FieldSchemas<MemberNode>);

export const startFlagsSchema = z.object({
  heartbeatMs: zUnsigned.optional(),
  electionMs: zUnsigned.optional(),
  forcesNewCluster: z.boolean().optional(),
  tuning: z.array(zText).optional(),
  hasExperimental: z.boolean().optional(),
} satisfies FieldSchemas<StartFlags>);

const volatileData = z.object({
  storage: z.enum(volatileStorages),
  path: zText,
  isWal: z.boolean().optional(),
} satisfies FieldSchemas<VolatileData>);
const caFile = z.object({
  flag: z.enum(caFlags),
  path: zText,
  notAfter: zTime,
  change: z.enum(['extended', 'replaced']).optional(),
} satisfies FieldSchemas<CaFile>);
const closedData = z.object({
  file: zText,
  user: zText,
  dataDir: zText,
  needsAcl: z.boolean().optional(),
} satisfies FieldSchemas<ClosedData>);
const startFiles = z.object({
  closedData: closedData.optional(),
  volatileFiles: z.array(volatileData).max(volatileStorages.length).readonly().optional(),
  caFiles: z.array(caFile).max(caFlags.length).readonly().optional(),
} satisfies FieldSchemas<StartFiles>);

const forcedStart = z
  .object({
    kind: z.enum(settingKinds),
    file: zText.optional(),
    option: z.enum(forcingOptions).optional(),
    needsReload: z.boolean().optional(),
    isInUnit: z.boolean().optional(),
  } satisfies Record<keyof ForcedStart, z.ZodType>)
  .transform((forced): ForcedStart => ({ ...forced, file: forced.file }));

const difference = z.object({
  name: zText,
  file: zText,
  configured: zText.optional(),
  running: zText.optional(),
  overriddenBy: zText.optional(),
} satisfies FieldSchemas<SettingDifference>);

const drift = z.object({
  differences: z.array(difference),
  changedAt: zTime,
  otherManifest: zText.optional(),
  uncompared: zText.optional(),
} satisfies FieldSchemas<SettingsDrift>);

export const unusualStartSchema = z.object({ connections: z.array(zText), speed: z.array(zText) });

const nextStart = z.object({
  forced: forcedStart.optional(),
  drift: drift.optional(),
  unusual: unusualStartSchema.optional(),
  isSupervised: z.boolean().optional(),
} satisfies FieldSchemas<NextStartSample>);

const startFault = z.object({
  effect: z.enum(faultEffects),
  answer: z.enum(['no', 'unknown', 'note']),
  isSilent: z.boolean().optional(),
  fact: z.record(z.string().max(40), zText).pipe(z.custom<FaultFact>(isKnownFact, 'unknown fault')),
  pending: z.object({ files: zTexts, keys: zTexts }).optional(),
} satisfies FieldSchemas<StartFault>);

export function isKnownFact(fact: unknown): boolean {
  if (!isRecord(fact)) return false;
  const fields: readonly string[] | undefined = getOwn(faultFields, String(fact.kind));
  return fields?.every((name) => fact[name] !== undefined) === true;
}

const inspection = z.object({
  launchFile: zText.optional(),
  isComplete: z.boolean(),
  isWorking: z.boolean(),
  changedFiles: zTexts,
  strayManifests: zTexts.optional(),
  unit: z.object({ name: zText, startsAtBoot: z.boolean().optional() }).optional(),
} satisfies FieldSchemas<StartInspection>);

const startFaults = z.array(startFault).max(100).readonly().optional();

const supervisor = z.object({
  unit: zText,
  state: z.enum(supervisorStates),
  isEtcd: z.boolean().optional(),
  lastError: zText.optional(),
} satisfies FieldSchemas<SupervisorSample>);

const clientProbe = z.object({ endpoint: zText, error: recordedError.optional() } satisfies FieldSchemas<ClientProbe>);

export const localEtcdSchema = z.object({
  memberId: zText.optional(),
  pid: zNumber.optional(),
  restarts: z.record(z.string().max(40), zNumber),
} satisfies FieldSchemas<LocalEtcd>);

export const localNodeSchema = z.object({
  isPending: z.boolean().optional(),
  faults: startFaults,
  supervisor: supervisor.optional(),
  podError: z
    .object({ text: zText, at: zNumber, logFile: zText.optional() } satisfies FieldSchemas<PodError>)
    .optional(),
  ignoredPeers: z.array(zText).optional(),
  configured: z.object({ name: zText, peerUrl: zText.optional() }).optional(),
  apiServer: clientProbe.optional(),
  ownClient: clientProbe.optional(),
} satisfies FieldSchemas<LocalNode>);

const etcdProcess = z.object({ pid: zUnsigned, state: z.enum(processStates) } satisfies FieldSchemas<EtcdProcess>);

const hostNumber = zNumber.min(0).optional();
const hostNames = [...hostCounters, ...hostGauges];
const hostNumbers = Object.fromEntries(hostNames.map((name) => [name, hostNumber]));
export const hostSchema = z.object({
  ...(hostNumbers as Record<(typeof hostNames)[number], typeof hostNumber>),
  upSeconds: zSeconds,
  etcdStartSeconds: zSeconds.optional(),
  startFiles: startFiles.optional(),
  nextStart: nextStart.optional(),
  startFaults,
  inspection: inspection.optional(),
  isStartPending: z.boolean().optional(),
  reportedRisks: z.array(z.enum(reportedRisks)).max(reportedRisks.length).readonly().optional(),
  etcdProcess: etcdProcess.optional(),
  from: zText.optional(),
} satisfies FieldSchemas<HostSample>);

const lease = z.object({
  kind: z.enum(componentKinds),
  host: zText.optional(),
  since: zTime.optional(),
  renewedAt: zTime,
  seconds: zSeconds,
} satisfies FieldSchemas<ComponentLease>);

const memberlessNode = z.object({
  name: zText,
  cordoned: z.boolean(),
  since: zTime.optional(),
  hadMember: z.boolean().optional(),
  kubeletAt: zTime.optional(),
  etcdUrl: zText.optional(),
} satisfies FieldSchemas<MemberlessNode>);

const roleNodes = z.object({
  role: zText,
  names: z.array(zText).max(2000).readonly(),
  memberless: z.array(memberlessNode).max(100).readonly().optional(),
} satisfies FieldSchemas<RoleNodes>);

export const controlPlaneSchema = z.object({
  readAt: zTime,
  leases: z.array(lease).max(100).readonly(),
  addressLeases: z.array(lease).max(100).readonly().optional(),
  isOnEveryMember: z.boolean().optional(),
  problem: zText.optional(),
  roleNodes: roleNodes.optional(),
} satisfies FieldSchemas<ControlPlaneSample>);

const certificate = z.object({
  subject: zText,
  issuer: zText,
  names: zTexts,
  fitsHost: z.boolean(),
  usages: z.array(z.enum(certificateUsages)).max(certificateUsages.length),
  notBefore: zTime,
  notAfter: zTime,
  isOfOurCa: z.boolean().optional(),
} satisfies FieldSchemas<PeerCertificate>);

export const peerTlsSchema = z.object({
  at: zTime,
  state: z.enum(peerTlsStates),
  certificate: certificate.optional(),
  chainNames: zTexts.optional(),
  trustedNames: zTexts.optional(),
} satisfies FieldSchemas<PeerTlsSample>);

const knownPeer = z.object({ name: zText, peerUrls: zTexts, clientUrls: zTexts } satisfies FieldSchemas<KnownPeer>);

const unresolvedNames = z.object({ names: zTexts, isConclusive: z.boolean() } satisfies FieldSchemas<UnresolvedNames>);

export const peerPortSchema = z.object({
  at: zTime,
  url: zText,
  state: z.enum(portStates),
  clientState: z.enum(portStates).optional(),
  certificate: certificate.optional(),
  wantsCertificate: z.boolean().optional(),
  members: z.array(knownPeer).max(maxPolledMembers).optional(),
  foundAt: zText.optional(),
  stoppedPid: zUnsigned.optional(),
  unresolved: unresolvedNames.optional(),
} satisfies FieldSchemas<PeerPortSample>);

const writeCount = { puts: zUnsigned, deletes: zUnsigned, bytes: zUnsigned } satisfies FieldSchemas<writes.WriteCount>;
const writtenKey = z.object({
  key: zText,
  writes: zUnsigned,
  bytes: zUnsigned,
} satisfies FieldSchemas<writes.WrittenKey>);
const writer = z.object({
  ...writeCount,
  resource: zText,
  publicResource: zText.optional(),
  namespace: zText.optional(),
  writer: zText.optional(),
  owner: zText.optional(),
  objects: zUnsigned,
  keys: z.array(writtenKey).max(100).readonly(),
} satisfies FieldSchemas<writes.WriterSample>);
const node = z.object({
  name: zText,
  state: z.enum(writes.nodeStates),
  cordonedAt: zTime.optional(),
} satisfies FieldSchemas<writes.NodeSample>);
export const writesSchema = z.object({
  seconds: zSeconds,
  memberId: zText.optional(),
  index: zUnsigned.optional(),
  searchedFrom: zUnsigned.optional(),
  writers: z.array(writer).max(1000).readonly(),
  others: z.object(writeCount),
  nodes: z.array(node).max(1000).readonly().optional(),
  isEstimate: z.boolean().optional(),
  problem: zText.optional(),
} satisfies FieldSchemas<writes.WritesSample>);
