import * as z from 'zod';
import { maxPolledMembers } from '../field-values.ts';
import { autoDiagnosticsSchema } from './auto-diagnostics.ts';
import { zBigInt, zNumber, zSeconds, zText, zTexts, zTime, zUnsigned } from './fields.ts';
import { hungFileSystemSchema } from './host-sample.ts';
import { controlPlaneSampleSchema } from './kubernetes-sample.ts';
import { podErrorSchema, startFaultsSchema, supervisorSampleSchema } from './local-node.ts';
import { lockProblemSchema, maintenanceLockSchema } from './lock-sample.ts';
import { memberSampleSchema } from './member-sample.ts';
import { peerPortSampleSchema } from './peer-port-sample.ts';
import { sampleErrorSchema } from './sample-error.ts';
import { writesSampleSchema } from './writes-sample.ts';

export const otherClusterSchema = z.object({
  id: zText,
  voters: zUnsigned.optional(),
  revision: zBigInt.optional(),
  name: zText.optional(),
  peerUrls: zTexts.optional(),
});

export const configuredMemberSchema = z.object({ name: zText, peerUrl: zText.optional() });

export const endpointSampleSchema = z.object({
  endpoint: zText,
  error: sampleErrorSchema,
  /** Set if a different cluster responds at the endpoint. */
  cluster: otherClusterSchema.optional(),
  /** A probe of the peer port on the same host, if the endpoint is silent. */
  peerPort: peerPortSampleSchema.optional(),
  /** Set with `peerPort` if the endpoint was discovered. */
  configured: configuredMemberSchema.optional(),
});

export const kubernetesSourceSchema = z.object({ context: zText, problem: sampleErrorSchema.optional() });

export const unpolledMemberSchema = z.object({ id: zText, name: zText, learner: z.boolean() });

export const certificateSampleSchema = z.object({
  what: zText,
  notAfter: zTime,
  /** The Kubernetes API server on this host connects to etcd with this certificate. */
  isOfApiServer: z.boolean().optional(),
});

export const localEtcdSchema = z.object({
  /** The polled member that runs here, or that this host is configured to be. */
  memberId: zText.optional(),
  pid: zNumber.optional(),
  /**
   * The number of possible restarts since the first sample, by member ID. It covers all members, because a member's WAL
   * can show later that it is local too.
   */
  restarts: z.record(z.string().max(40), zNumber),
});

export const clientProbeSchema = z.object({ endpoint: zText, error: sampleErrorSchema.optional() });

export const localNodeSchema = z.object({
  /** The inspection has not finished, so the other fields are unknown. */
  isPending: z.boolean().optional(),
  faults: startFaultsSchema.optional(),
  supervisor: supervisorSampleSchema.optional(),
  podError: podErrorSchema.optional(),
  /** The other members in its `--initial-cluster`, if its cluster was created without them and has one member. */
  ignoredPeers: z.array(zText).optional(),
  /** The name and the peer URL in its settings. */
  configured: configuredMemberSchema.optional(),
  /** The result of a connection with the API server's endpoints and credentials, if it was conclusive. */
  apiServer: clientProbeSchema.optional(),
  /** The TLS error of the credentials that discovery found on this host. */
  ownClient: clientProbeSchema.optional(),
});

export const markSchema = z.object({ at: zTime, text: zText });

export const clusterSampleSchema = z.object({
  at: zTime,
  mono: zTime,
  intervalSeconds: zSeconds.positive(),
  clusterId: zText.optional(),
  members: z.array(memberSampleSchema).max(maxPolledMembers),
  endpoints: z.array(endpointSampleSchema),
  /** Set if the cluster is seen only through a kubeconfig. The members are then its etcd nodes. */
  kubernetes: kubernetesSourceSchema.optional(),
  /** Why etcd's API is out of reach, and what to do, if the settings of this host's etcd are unusable. */
  fallbackReason: zText.optional(),
  /** This host has no trace of an etcd, and nothing listens at the default addresses. */
  isEtcdAbsent: z.boolean().optional(),
  /** Members that were not polled. */
  unasked: z.array(unpolledMemberSchema).max(maxPolledMembers).optional(),
  /** The maintenance lock. Recordings store it under this name. */
  reservation: maintenanceLockSchema.optional(),
  lockProblem: lockProblemSchema.optional(),
  /** All configured endpoints. Set only if one of them belongs to no member. */
  given: zTexts.optional(),
  /** Problems of the collector itself, such as TLS files that changed but cannot be used yet. */
  notices: zTexts.optional(),
  /** Certificates in files: the client's own, and those that discovery found. */
  certificates: z.array(certificateSampleSchema).optional(),
  hungFileSystems: z.array(hungFileSystemSchema).optional(),
  localEtcd: localEtcdSchema.optional(),
  localNode: localNodeSchema.optional(),
  /** The writes since the previous sample. Undefined without access to a member's WAL. */
  writes: writesSampleSchema.optional(),
  /** Undefined if etcd stores no Kubernetes data, or if that is not read. */
  controlPlane: controlPlaneSampleSchema.optional(),
  diagnostics: autoDiagnosticsSchema.optional(),
  /** Marks that the user has set since the previous sample. */
  marks: z.array(markSchema).optional(),
});
