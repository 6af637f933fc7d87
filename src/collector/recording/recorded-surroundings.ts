import * as z from 'zod';
import type {
  AutoDiagnostics,
  KeyspaceSample,
  LoggedExit,
  LoggedStall,
  LoggedWarning,
  UnfinishedStart,
} from '../../model/sample/auto-diagnostics.ts';
import {
  type ComponentLease,
  type ControlPlaneSample,
  componentKinds,
  type MemberNode,
  type RoleNodes,
} from '../../model/sample/control-plane-sample.ts';
import {
  type CaFile,
  caFlags,
  type HostSample,
  type HungFileSystem,
  hostCounters,
  hostGauges,
  type StartFiles,
  type VolatileData,
  volatileStorages,
} from '../../model/sample/host-sample.ts';
import {
  certificateUsages,
  type KnownPeer,
  type PeerCertificate,
  type PeerPortSample,
  type PeerTlsSample,
  peerTlsStates,
  portStates,
} from '../../model/sample/peer-port-sample.ts';
import { mostMembers, type StartFlags } from '../../model/sample/sample.ts';
import * as written from '../../model/sample/writes-sample.ts';
import { bytes, type FieldsOf, seconds, text, texts, time, value } from './recorded-fields.ts';

// Schemas for the optional sections of a sample: nodes, hosts, diagnostics, peer ports and WAL writes.

export const hungFileSystem = z.object({
  mountPoint: text,
  type: text,
  path: text,
  seconds,
} satisfies FieldsOf<HungFileSystem>);

export const memberNode = z.object({
  name: text,
  cordoned: z.boolean(),
  cordonedAt: time.optional(),
  ready: z.boolean().optional(),
  kubeletAt: time.optional(),
  podsLeft: bytes.optional(),
  hasAllPods: z.boolean().optional(),
  evictedAt: time.optional(),
  isUpgrading: z.boolean().optional(),
  kubeletVersion: text.optional(),
} satisfies FieldsOf<MemberNode>);

export const startFlags = z.object({
  heartbeatMs: bytes.optional(),
  electionMs: bytes.optional(),
  forcesNewCluster: z.boolean().optional(),
  tuning: z.array(text).optional(),
} satisfies FieldsOf<StartFlags>);

const volatileData = z.object({ storage: z.enum(volatileStorages), path: text } satisfies FieldsOf<VolatileData>);
const caFile = z.object({
  flag: z.enum(caFlags),
  path: text,
  notAfter: time,
  change: z.enum(['extended', 'replaced']).optional(),
} satisfies FieldsOf<CaFile>);
const startFiles = z.object({
  volatileData: volatileData.optional(),
  caFiles: z.array(caFile).max(caFlags.length).readonly().optional(),
} satisfies FieldsOf<StartFiles>);

const hostNumber = value.min(0).optional();
const hostNames = [...hostCounters, ...hostGauges];
const hostNumbers = Object.fromEntries(hostNames.map((name) => [name, hostNumber]));
export const host = z.object({
  ...(hostNumbers as Record<(typeof hostNames)[number], typeof hostNumber>),
  upSeconds: seconds,
  etcdStartSeconds: seconds.optional(),
  startFiles: startFiles.optional(),
  from: text.optional(),
} satisfies FieldsOf<HostSample>);

const lease = z.object({
  kind: z.enum(componentKinds),
  host: text.optional(),
  since: time.optional(),
  renewedAt: time,
  seconds,
} satisfies FieldsOf<ComponentLease>);

const roleNodes = z.object({ role: text, names: z.array(text).max(2000).readonly() } satisfies FieldsOf<RoleNodes>);

export const controlPlane = z.object({
  readAt: time,
  leases: z.array(lease).max(100).readonly(),
  problem: text.optional(),
  roleNodes: roleNodes.optional(),
} satisfies FieldsOf<ControlPlaneSample>);

const stall = z.object({ memberId: text, at: time, seconds } satisfies FieldsOf<LoggedStall>);

const exit = z.object({
  memberId: text.optional(),
  name: text.optional(),
  at: time,
  kind: text,
  subject: text.optional(),
  text,
  count: value,
  hasRestarted: z.boolean(),
  hitStartLimit: z.boolean().optional(),
  dataDir: text.optional(),
  walDir: text.optional(),
  manifest: text.optional(),
} satisfies FieldsOf<LoggedExit>);

const warning = z.object({
  memberId: text.optional(),
  count: value,
  text,
  title: text.optional(),
  advice: text.optional(),
} satisfies FieldsOf<LoggedWarning>);

const start = z.object({
  memberId: text.optional(),
  at: time,
  lastLine: text,
  title: text.optional(),
  advice: text.optional(),
} satisfies FieldsOf<UnfinishedStart>);

const keyspace = z.object({
  resource: text,
  keys: value,
  bytes,
  totalBytes: bytes.optional(),
  secrets: value,
  inUseBytes: bytes,
} satisfies FieldsOf<KeyspaceSample>);

export const autoDiagnostics = z.object({
  diskStalls: z.array(stall).optional(),
  exits: z.array(exit).optional(),
  warnings: z.array(warning).optional(),
  starts: z.array(start).optional(),
  keyspace: keyspace.optional(),
} satisfies FieldsOf<AutoDiagnostics>);

const certificate = z.object({
  subject: text,
  issuer: text,
  names: texts,
  fitsHost: z.boolean(),
  usages: z.array(z.enum(certificateUsages)).max(certificateUsages.length),
  notBefore: time,
  notAfter: time,
  isOfOurCa: z.boolean().optional(),
} satisfies FieldsOf<PeerCertificate>);

export const peerTls = z.object({
  at: time,
  state: z.enum(peerTlsStates),
  certificate: certificate.optional(),
  chainNames: texts.optional(),
  trustedNames: texts.optional(),
} satisfies FieldsOf<PeerTlsSample>);

const knownPeer = z.object({ name: text, peerUrls: texts, clientUrls: texts } satisfies FieldsOf<KnownPeer>);

export const peerPort = z.object({
  at: time,
  url: text,
  state: z.enum(portStates),
  clientState: z.enum(portStates).optional(),
  certificate: certificate.optional(),
  wantsCertificate: z.boolean().optional(),
  members: z.array(knownPeer).max(mostMembers).optional(),
  foundAt: text.optional(),
} satisfies FieldsOf<PeerPortSample>);

const writeCount = { puts: bytes, deletes: bytes, bytes } satisfies FieldsOf<written.WriteCount>;
const writtenKey = z.object({ key: text, writes: bytes, bytes } satisfies FieldsOf<written.WrittenKey>);
const writer = z.object({
  ...writeCount,
  resource: text,
  namespace: text.optional(),
  writer: text.optional(),
  owner: text.optional(),
  objects: bytes,
  keys: z.array(writtenKey).max(100).readonly(),
} satisfies FieldsOf<written.WriterSample>);
const node = z.object({
  name: text,
  state: z.enum(written.nodeStates),
  cordonedAt: time.optional(),
} satisfies FieldsOf<written.NodeSample>);
export const writes = z.object({
  seconds,
  memberId: text.optional(),
  index: bytes.optional(),
  writers: z.array(writer).max(1000).readonly(),
  others: z.object(writeCount),
  nodes: z.array(node).max(1000).readonly().optional(),
  unread: z.object({ entries: bytes, bytes }).optional(),
  problem: text.optional(),
} satisfies FieldsOf<written.WritesSample>);
