// Merged into src/ui/reduce/navigation.ts
export * from './navigation.ts';
