import type * as z from 'zod';
import type { AlertNotification } from '../../model/alerts/notification.ts';
import { type DaemonState, type DeliveryCounts, sumDeliveries } from '../state/daemon-state.ts';
import { alertmanagerSchema, openAlertmanager } from './alertmanager.ts';
import type { AlertOutput, OutputContext } from './delivery.ts';
import { kubernetesEventsSchema, openKubernetesEvents } from './kubernetes-events.ts';
import { openWebhook, webhookSchema } from './webhook.ts';

/** Keyed as under `serve:` in the config file. */
export const outputDefinitions = {
  kubernetes_events: { schema: kubernetesEventsSchema, open: openKubernetesEvents },
  alertmanager: { schema: alertmanagerSchema, open: openAlertmanager },
  webhook: { schema: webhookSchema, open: openWebhook },
} as const satisfies Record<string, OutputDefinition>;

type OutputDefinition = {
  readonly schema: z.ZodObject;
  readonly open: (config: never, context: OutputContext) => AlertOutput;
};

export type OutputKey = keyof typeof outputDefinitions;

export const outputIds = Object.keys(outputDefinitions) as readonly OutputKey[];

/** An output without configuration is disabled. */
export type OutputsConfig = {
  readonly [Key in OutputKey]?: z.infer<(typeof outputDefinitions)[Key]['schema']> | null | undefined;
};

/** Opens every configured output. Throws a UsageError when one cannot be opened, and then closes the others. */
export function openOutputs(config: OutputsConfig, context: OutputContext): readonly AlertOutput[] {
  const opened: AlertOutput[] = [];
  try {
    for (const key of outputIds) {
      const { open }: OutputDefinition = outputDefinitions[key];
      if (config[key]) opened.push(open(config[key] as never, context));
    }
    return opened;
  } catch (error) {
    for (const output of opened) void output.close(0);
    throw error;
  }
}

/** How long a replaced output can keep sending. */
const retireMs = 5000;

/** Manages the active outputs. Their counters survive a reload. */
export type ActiveOutputs = {
  /** Replaces the outputs. If one cannot be opened, throws a UsageError and keeps the old ones. */
  readonly open: (config: OutputsConfig, daemonState: DaemonState) => void;
  readonly enqueue: (notifications: readonly AlertNotification[]) => void;
  readonly getCounts: () => ReadonlyMap<string, DeliveryCounts>;
  readonly takeNewProblems: () => string[];
  readonly close: (deadlineMs: number) => Promise<void>;
};

export function createOutputs(version: string): ActiveOutputs {
  let outputs: readonly AlertOutput[] = [];
  /** Both maps are keyed by output id. */
  const retiredCounts = new Map<string, DeliveryCounts>();
  const lastProblems = new Map<string, string>();

  const sumCounts = (output: AlertOutput): DeliveryCounts => {
    const retired = retiredCounts.get(output.id);
    return sumDeliveries([...(retired ? [retired] : []), output.getCounts()]);
  };

  async function retire(output: AlertOutput, deadlineMs: number): Promise<void> {
    await output.close(deadlineMs);
    retiredCounts.set(output.id, sumCounts(output));
  }

  return {
    open(config: OutputsConfig, daemonState: DaemonState): void {
      const context = { node: daemonState.node, version, getState: () => daemonState, environment: process.env };
      const opened = openOutputs(config, context);
      for (const output of outputs) void retire(output, retireMs);
      outputs = opened;
    },
    enqueue(notifications: readonly AlertNotification[]): void {
      for (const output of outputs) output.enqueue(notifications);
    },
    getCounts: (): ReadonlyMap<string, DeliveryCounts> => {
      const counts = new Map(retiredCounts);
      for (const output of outputs) counts.set(output.id, sumCounts(output));
      return counts;
    },
    takeNewProblems: () =>
      outputs.flatMap((output) => {
        const problem = output.problem();
        if (problem === lastProblems.get(output.id)) return [];
        if (problem === undefined) lastProblems.delete(output.id);
        else lastProblems.set(output.id, problem);
        return problem === undefined ? [] : [`${output.id}: ${problem}`];
      }),
    close: async (deadlineMs: number) => {
      const closing = outputs;
      outputs = [];
      await Promise.all(closing.map((output) => retire(output, deadlineMs)));
    },
  };
}
