import { execFileSync } from 'node:child_process';
import { version, writeReleased } from '../build/released-versions.ts';
import { hashShippedParts } from '../build/shipped-hashes.ts';
import { recordContract } from './record-contract.ts';

// scripts/release/main.ts runs this in a new process, because the modules read the version when they are imported.

// The hashes come first. Without them, the build would report a development version.
writeReleased(version, await hashShippedParts());
execFileSync(process.execPath, ['scripts/build/main.ts'], { stdio: 'inherit' });
await recordContract(version);
process.exit();
