// Merged into src/model/actions/room.ts
export * from './room.ts';
