// Merged into src/actions/prepare-action.ts
export * from './prepare-action.ts';
