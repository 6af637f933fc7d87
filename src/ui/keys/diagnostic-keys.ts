// Merged into src/ui/keys/keymap.ts
export * from './keymap.ts';
