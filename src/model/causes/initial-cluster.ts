// Merged into src/model/causes/join-steps.ts
export * from './join-steps.ts';
