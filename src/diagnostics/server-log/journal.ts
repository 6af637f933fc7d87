// Merged into src/diagnostics/server-log/places.ts
export * from './places.ts';
