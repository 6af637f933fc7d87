// Merged into src/diagnostics/object/protobuf/numbered.ts
export * from './numbered.ts';
