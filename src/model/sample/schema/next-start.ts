import * as z from 'zod';
import { zText, zTime } from './fields.ts';

const settingKinds = ['flag', 'variable', 'config-key'] as const;

/** The settings through which a distribution passes force-new-cluster to etcd. */
const forcingOptions = ['etcd-arg', 'cluster-reset', 'extraArgs'] as const;

export const forcedStartSchema = z
  .object({
    kind: z.enum(settingKinds),
    /** The host path, without the host root, of the environment file, unit, drop-in, manifest or config that sets it. */
    file: zText.optional(),
    option: z.enum(forcingOptions).optional(),
    /** The files no longer have it, but systemd can still hold an older version of the unit. */
    needsReload: z.boolean().optional(),
    /** `file` is a unit or a drop-in, so an edit needs a daemon-reload. */
    isInUnit: z.boolean().optional(),
  })
  // A setting's origin must state its file, but JSON omits an undefined value.
  .transform((forced): typeof forced & { file: string | undefined } => ({ ...forced, file: forced.file }));

export const settingDifferenceSchema = z.object({
  name: zText,
  file: zText,
  configured: zText.optional(),
  running: zText.optional(),
  /** The file whose value wins, so that a restart would change nothing. */
  overriddenBy: zText.optional(),
});

export const settingsDriftSchema = z.object({
  differences: z.array(settingDifferenceSchema),
  /** When the files last changed, in wall ms. */
  changedAt: zTime,
  /** Another file in the manifests directory that starts etcd. */
  otherManifest: zText.optional(),
  /** A file that changed after etcd started, and whose earlier contents are unknown. */
  uncompared: zText.optional(),
});

export const unusualStartSchema = z.object({ connections: z.array(zText), speed: z.array(zText) });

export const nextStartSampleSchema = z.object({
  forced: forcedStartSchema.optional(),
  /** Undefined if there are no files to compare the process with. */
  drift: settingsDriftSchema.optional(),
  unusual: unusualStartSchema.optional(),
  /** Set without `drift` if a unit, the kubelet or K3s has started etcd, so that its files should exist. */
  isSupervised: z.boolean().optional(),
});
