// Merged into src/daemon/outputs/delivery.ts
export * from './delivery.ts';
