// Merged into src/ui/widgets/happening-list.ts
export * from './happening-list.ts';
