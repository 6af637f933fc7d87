// Merged into src/model/causes/judge-findings.ts
export * from './judge-findings.ts';
