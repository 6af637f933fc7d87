import { parse } from './defrag-rule/parse.ts';
import { RuleError } from './defrag-rule/tokens.ts';

/**
 * What a rule can name of one member: sizes in bytes, and the part of the quota that its database takes. All are floats, as in etcd-defrag
 * since February 2025; before, a size divided by a size was a whole number there.
 */
export type RuleVariables = {
  readonly dbSize: number;
  readonly dbSizeInUse: number;
  readonly dbSizeFree: number;
  readonly dbQuota: number;
  readonly dbQuotaUsage: number;
};

/** The condition under which a member is defragmented. A text of nothing but white space is none: callers take it as "always". */
export type DefragRule = { readonly holds: (variables: RuleVariables) => boolean };

/** Why a text is no rule: what is wrong, what to write, and the index in the text where it is. */
export type RuleProblem = { readonly message: string; readonly at: number };

/** Keeps the depth of a rule, too, within what can be read and evaluated. */
const longest = 1000;

const names = Object.keys(ruleVariables({ sizeBytes: 0, inUseBytes: 0, quotaBytes: 0 }));

/** The variables of a member. All sizes have to be known: a size of 0 would be taken as measured. */
export function ruleVariables(sizes: {
  readonly sizeBytes: number;
  readonly inUseBytes: number;
  readonly quotaBytes: number;
}): RuleVariables {
  const { sizeBytes, inUseBytes, quotaBytes } = sizes;
  return {
    dbSize: sizeBytes,
    dbSizeInUse: inUseBytes,
    dbSizeFree: sizeBytes - inUseBytes,
    dbQuota: quotaBytes,
    dbQuotaUsage: sizeBytes / quotaBytes,
  };
}

/** Reads a rule in the language of etcd-defrag. What can go wrong goes wrong here: a rule that was read can always be evaluated. */
export function parseDefragRule(text: string): DefragRule | RuleProblem {
  if (text.length > longest)
    return { message: `the rule has ${text.length} characters, but the limit is ${longest}`, at: longest };
  try {
    const term = parse(text, names);
    if (term.kind === 'condition') return { holds: term.value };
    return { message: 'the rule is a number: compare it, as in dbSize > 100', at: text.search(/\S/) };
  } catch (error) {
    if (error instanceof RuleError) return { message: error.message, at: error.at };
    throw error;
  }
}
