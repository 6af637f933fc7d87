import { execFileSync } from 'node:child_process';
import { recordContract } from './release/record-contract.ts';
import { version, writeReleased } from './release/released-versions.ts';
import { hashShippedParts } from './release/shipped-hashes.ts';

// scripts/release.ts runs this in a new process, because the modules read the version when they are imported.

// The hashes come first. Without them, the build would report a development version.
writeReleased(version, await hashShippedParts());
execFileSync(process.execPath, ['scripts/build.ts'], { stdio: 'inherit' });
await recordContract(version);
process.exit();
