import { cpSync, readdirSync, symlinkSync } from 'node:fs';
import { join, resolve } from 'node:path';

const excluded = ['.git', '.cache', '.reports', 'dist', 'node_modules'];

/** Copies the checkout without its git history, so that npm can write to the copy. node_modules is a symlink. */
export function copyCheckout(directory: string): void {
  for (const name of readdirSync('.').filter((name) => !excluded.includes(name)))
    cpSync(name, join(directory, name), { recursive: true });
  symlinkSync(resolve('node_modules'), join(directory, 'node_modules'));
}
