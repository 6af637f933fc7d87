// Merged into src/ui/charts/time-scale.ts
export * from './time-scale.ts';
