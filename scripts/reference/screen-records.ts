import '../../lab/program/module-hooks.ts';

// The records contain JSX, which Node.js can load only after the hooks are registered.
export const { keymap, paneList } = await import('../../src/ui/registry.ts');
