// Merged into src/ui/widgets/row.ts
export * from './row.ts';
