import { readdirSync, readFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { errorMessage } from '../../../../src/text/errors.ts';
import { type SaveOptions, saveSnapshot } from '../../../../src/tools/actions/snapshot-transfer.ts';
import { createTestClient } from './test-client.ts';

// Saves a snapshot in a separate process, which the test can limit, stop and kill.
// Usage: run-save.ts ENDPOINT PATH OPTIONS_JSON

const [endpoint = '', path = '', options = '{}'] = process.argv.slice(2);
const client = createTestClient(endpoint);
const notices: string[] = [];
const onWarning = (text: string) => notices.push(text);
const outcome = await saveSnapshot(client, path, { ...(JSON.parse(options) as SaveOptions), onWarning }).then(
  (saved) => ({ saved }),
  (error) => ({ error: errorMessage(error) }),
);
client.close();
// getrusage() would include the memory of the test process that forked this one.
const peakBytes = Number(/VmHWM:\s+(\d+)/.exec(readFileSync('/proc/self/status', 'utf8'))?.[1]) * 1024;
console.log(JSON.stringify({ ...outcome, notices, left: readdirSync(dirname(path)), peakBytes }));
