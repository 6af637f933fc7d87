export type JsonStep = {
  readonly where: string | null;
  readonly command: string | null;
  readonly text: string | null;
  /** Set only on steps that change something. */
  readonly effect?: string;
};

export type JsonGuide = {
  readonly result: 'done' | 'nothing' | 'planned' | 'refused' | 'unknown';
  readonly summary: string;
  readonly next: string | null;
  readonly otherHistory: boolean;
  readonly evidence: readonly string[];
  readonly cautions: readonly string[];
  readonly advice: readonly JsonStep[];
  readonly stages: readonly { readonly id: string; readonly state: string; readonly steps: readonly JsonStep[] }[];
  readonly notes: readonly JsonStep[];
  readonly rerun: string | null;
};

/** A command that a guide printed, and the hosts to run it on. */
export type Block = {
  readonly label: string;
  readonly command: string;
  readonly hosts: readonly string[];
  readonly effect: string | undefined;
  /** Whether the step says to retry, because etcd rejects some membership changes for a few seconds. */
  readonly needsRetry: boolean;
};

export const rescueQuorum = 'etcdoc rescue quorum';

/** `host` is the host that printed the guide. It is the default for steps that name no host. */
export function toBlocks(steps: readonly JsonStep[], label: string, host: string): Block[] {
  return steps.flatMap(({ where, command, text, effect }) => {
    if (command === null) return [];
    const hosts = where?.match(/\bon m\d(?:(?:,| and| or) m\d)*/)?.[0].match(/m\d/g) ?? [host];
    return { label, command, hosts, effect, needsRetry: /\bretry\b/.test(text ?? '') };
  });
}

export const listStageBlocks = ({ stages }: JsonGuide, state: 'next' | 'then', host: string): Block[] =>
  stages.filter((stage) => stage.state === state).flatMap(({ id, steps }) => toBlocks(steps, id, host));

/** Whether the command prints another guide. */
export const isGuideCommand = ({ command, effect }: Block): boolean =>
  effect === undefined && / rescue (quorum|member)\b/.test(command);

/** Returns the text that an operator sees when reading the guide without its later stages. */
export function listStatements({ summary, evidence, cautions, advice, notes, stages }: JsonGuide): string[] {
  const steps = [...advice, ...notes, ...(stages.find(({ state }) => state === 'next')?.steps ?? [])];
  return [
    summary,
    ...evidence,
    ...cautions,
    ...steps.flatMap(({ where, text, effect }) => [where, text, effect]),
  ].filter((statement) => typeof statement === 'string');
}
