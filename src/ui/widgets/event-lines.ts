// Merged into src/ui/widgets/event-entries.ts
export * from './event-entries.ts';
