// Merged into src/ui/keys/terminal-input.ts
export * from './terminal-input.ts';
