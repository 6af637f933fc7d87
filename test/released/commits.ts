import { readdirSync } from 'node:fs';

/** The recorded releases. Each has a folder here that is named after its commit. */
export const releaseCommits = readdirSync(import.meta.dirname).filter((name) => /^[0-9a-f]{7}$/.test(name));
