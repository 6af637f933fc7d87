// Merged into src/cli/options/read-connection.ts
export * from './read-connection.ts';
