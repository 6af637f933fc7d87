import { startCluster } from './cluster.ts';

// Starts a cluster, prints its directory and PIDs as one line of JSON, and runs until killed.
const cluster = await startCluster({ members: 3 });
const members = cluster.members.map((member) => member.pid);
process.stdout.write(`${JSON.stringify({ directory: cluster.directory, members })}\n`);
setInterval(() => undefined, 60_000);
