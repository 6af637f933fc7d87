import * as z from 'zod';
import {
  type ComponentLease,
  type ControlPlaneSample,
  componentKinds,
  type RoleNodes,
} from '../../model/sample/control-plane-sample.ts';
import { type HostSample, type HungFileSystem, hostCounters, hostGauges } from '../../model/sample/host-sample.ts';
import type { MemberNode } from '../../model/sample/member-node.ts';
import {
  type CaFile,
  caFlags,
  type StartFiles,
  type VolatileData,
  volatileStorages,
} from '../../model/sample/start-files.ts';
import type { StartFlags } from '../../model/sample/start-flags.ts';
import { bytes, type FieldsOf, seconds, text, time, value } from './recorded-fields.ts';

// What stands beside etcd, as a recording has it.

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
