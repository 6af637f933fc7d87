// Merged into src/daemon/assembly.ts
export * from './assembly.ts';
