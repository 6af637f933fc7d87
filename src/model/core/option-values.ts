/** The values of --color. `16` uses the terminal's own palette. */
export const colorChoices = ['auto', 'always', 'never', '16', '256'] as const;
export type ColorChoice = (typeof colorChoices)[number];

/** The values of --glyphs, which selects the characters for charts. */
export const glyphChoices = ['auto', 'ascii', 'block', 'braille'] as const;
export type GlyphChoice = (typeof glyphChoices)[number];

export const defaultIntervalSeconds = 2;

/** The window for rates and percentiles. */
export const defaultWindowSeconds = 60;

/** The cluster actions, in display order. */
export const actionIds = ['defrag', 'rescue', 'compact', 'disarm', 'move-leader', 'snapshot', 'drain-ready'] as const;

export type ActionId = (typeof actionIds)[number];

/** The sort orders of a key list. Numeric ones put the largest first. */
export const keyOrders = ['key', 'size', 'writes', 'revision', 'versions', 'total'] as const;

export type KeyOrder = (typeof keyOrders)[number];

/** The values of --rules: etcdoc's own checks, or a rule set in their place. */
export const rulesOptions = ['etcdoc', 'mixin', 'platform9', 'legacy'] as const;

export type RulesOption = (typeof rulesOptions)[number];
export type RuleSetId = Exclude<RulesOption, 'etcdoc'>;

/** The default `--window` of `check`. */
export const defaultCheckSeconds = 5;

/** The values of --ignore: the conditions of the drain gate whose refusal an operator can accept. */
export const ignorableReasons = [
  'latency',
  'leader-changes',
  'api-servers',
  'node-readiness',
  'cordons',
  'storage',
  'volatile-storage',
  'files',
  'unit',
  'peer-certificates',
] as const;

export type IgnorableReason = (typeof ignorableReasons)[number];
