// Merged into src/model/checks/planned-reboot.ts
export * from './planned-reboot.ts';
