import * as z from 'zod';
import { componentKinds } from '../field-values.ts';
import { zSeconds, zText, zTexts, zTime, zUnsigned } from './fields.ts';

export const componentLeaseSchema = z.object({
  kind: z.enum(componentKinds),
  /** The holder's host name or address. Undefined if the leader has released the lease. */
  host: zText.optional(),
  /** When the leader acquired the lease, on its own clock. */
  since: zTime.optional(),
  /** A renewal between two reads is clamped to that interval, regardless of the holder's clock. */
  renewedAt: zTime,
  /** The lease duration. */
  seconds: zSeconds,
});

export const memberlessNodeSchema = z.object({
  name: zText,
  cordoned: z.boolean(),
  /** When etcdoc saw it lose its member, or else when the node was created. */
  since: zTime.optional(),
  /** Whether etcdoc saw it with a member. */
  hadMember: z.boolean().optional(),
  /** When its kubelet last renewed its lease, on the node's clock. */
  kubeletAt: zTime.optional(),
  /** The URL at the node's address at which an etcd responds. */
  etcdUrl: zText.optional(),
});

export const roleNodesSchema = z.object({
  role: zText,
  names: z.array(zText).max(2000),
  /** Details of the nodes that have no member. */
  memberless: z.array(memberlessNodeSchema).max(100).optional(),
});

export const controlPlaneSampleSchema = z.object({
  readAt: zTime,
  leases: z.array(componentLeaseSchema).max(100),
  /** The running API servers by address, if `leases` has their host names. The key of a dead one expires in seconds. */
  addressLeases: z.array(componentLeaseSchema).max(100).optional(),
  /** The distribution runs an API server beside every member, and stops a member whose API server fails. */
  isOnEveryMember: z.boolean().optional(),
  /** Why the list of leases may be incomplete. */
  problem: zText.optional(),
  /** Undefined unless all nodes have been read. */
  roleNodes: roleNodesSchema.optional(),
});

export const podScanSampleSchema = z.object({
  read: zUnsigned,
  /** The number of pods when the scan began. */
  total: zUnsigned.optional(),
  /** Why the scan is waiting. */
  pause: zText.optional(),
  /** Why the scan has ended without a result. */
  problem: zText.optional(),
});

export const memberNodeSchema = z.object({
  name: zText,
  cordoned: z.boolean(),
  /** An upper bound, taken from the node's managed fields. */
  cordonedAt: zTime.optional(),
  /** Whether the Ready condition is true and no taint contradicts it. Undefined if the node has neither. */
  ready: z.boolean().optional(),
  /** When the kubelet last renewed its lease, on the node's clock. */
  kubeletAt: zTime.optional(),
  // The fields from `podsLeft` to `isUpgrading` are set only while the node is cordoned.
  /** The pods that a drain still has to evict. A lower bound without `hasAllPods`. */
  podsLeft: zUnsigned.optional(),
  hasAllPods: z.boolean().optional(),
  /** Set until the pods of the whole cluster have been read. */
  podScan: podScanSampleSchema.optional(),
  /** The pods of `podsLeft` as NAMESPACE/NAME, if only one or two are left. */
  lastPods: z.array(zText).optional(),
  /** When a pod was last seen to start terminating or to be gone. */
  evictedAt: zTime.optional(),
  /** An upgrade job runs on the node, and will uncordon it. */
  isUpgrading: z.boolean().optional(),
  /** Changes with each boot of the node, once its kubelet has reported. */
  bootId: zText.optional(),
  /** Its IP addresses, which can differ from those of the member. */
  addresses: zTexts.optional(),
  /** When the kubelet reported `bootId` as a reboot. By default, Kubernetes keeps the event for an hour. */
  rebootedAt: zTime.optional(),
  /** The reboot before that one, if its event still exists. */
  previousRebootAt: zTime.optional(),
  /** Set only while the node is cordoned. */
  kubeletVersion: zText.optional(),
});
