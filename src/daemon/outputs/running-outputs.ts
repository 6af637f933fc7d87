// Merged into src/daemon/outputs/outputs.ts
export * from './outputs.ts';
