import { cpSync, readdirSync, symlinkSync } from 'node:fs';
import { join, resolve } from 'node:path';

const left = ['.git', '.cache', '.reports', 'dist', 'node_modules'];

/** Copies the checkout without its git history, and links its packages, so that npm can write to the copy. */
export function copyCheckout(directory: string): void {
  for (const name of readdirSync('.').filter((name) => !left.includes(name)))
    cpSync(name, join(directory, name), { recursive: true });
  symlinkSync(resolve('node_modules'), join(directory, 'node_modules'));
}
