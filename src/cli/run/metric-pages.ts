// Merged into src/cli/run/screen-host.ts
export * from './screen-host.ts';
