// Merged into src/collector/nodes/control-plane.ts
export * from './control-plane.ts';
