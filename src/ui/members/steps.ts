// Merged into src/ui/members/cells.ts
export * from './cells.ts';
