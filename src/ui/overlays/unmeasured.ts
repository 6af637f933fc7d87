// Merged into src/ui/overlays/advice.ts
export * from './advice.ts';
