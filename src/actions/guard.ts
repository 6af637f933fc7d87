// Merged into src/actions/run-plan.ts
export * from './run-plan.ts';
