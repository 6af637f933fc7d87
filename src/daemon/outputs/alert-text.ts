// Merged into src/daemon/outputs/receiver.ts
export * from './receiver.ts';
