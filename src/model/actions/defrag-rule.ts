import { parseRuleTerm, RuleError } from './defrag-rule/parse.ts';

/** Sizes are in bytes. All values are floats, as in etcd-defrag since February 2025 (sizes were integers before). */
export type RuleVariables = {
  readonly dbSize: number;
  readonly dbSizeInUse: number;
  readonly dbSizeFree: number;
  readonly dbQuota: number;
  readonly dbQuotaUsage: number;
};

/** The condition for defragmenting a member. Callers treat blank text as "always" and do not parse it. */
export type DefragRule = { readonly matches: (variables: RuleVariables) => boolean };

/** A syntax or type error. `at` is its offset in the rule text. */
export type RuleProblem = { readonly message: string; readonly at: number };

/** A longer rule is rejected. That also bounds the recursion depth of parsing and evaluation. */
const maxRuleLength = 1000;

const variableNames = Object.keys(toRuleVariables({ sizeBytes: 0, inUseBytes: 0, quotaBytes: 0 }));

type DatabaseSizes = { readonly sizeBytes: number; readonly inUseBytes: number; readonly quotaBytes: number };

/** All sizes must be known, because 0 is treated as a measured value. */
export function toRuleVariables({ sizeBytes, inUseBytes, quotaBytes }: DatabaseSizes): RuleVariables {
  return {
    dbSize: sizeBytes,
    dbSizeInUse: inUseBytes,
    dbSizeFree: sizeBytes - inUseBytes,
    dbQuota: quotaBytes,
    dbQuotaUsage: sizeBytes / quotaBytes,
  };
}

/** Parses a rule in etcd-defrag's syntax. All errors surface here, so evaluating a parsed rule cannot fail. */
export function parseDefragRule(text: string): DefragRule | RuleProblem {
  if (text.length > maxRuleLength)
    return { message: `the rule has ${text.length} characters, but the limit is ${maxRuleLength}`, at: maxRuleLength };
  try {
    const term = parseRuleTerm(text, variableNames);
    if (term.kind === 'condition') return { matches: term.value };
    return { message: 'the rule is a number: compare it, as in dbSize > 100', at: text.search(/\S/) };
  } catch (error) {
    if (error instanceof RuleError) return { message: error.message, at: error.at };
    throw error;
  }
}
