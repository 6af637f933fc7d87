// Merged into src/diagnostics/each-member.ts
export * from './each-member.ts';
