// Merged into src/ui/members/members.tsx
export * from './members.tsx';
