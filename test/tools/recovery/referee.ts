import { closeSync, openSync, readdirSync, readFileSync, readSync, statSync } from 'node:fs';
import { join } from 'node:path';
import type { Machines } from '../../../lab/hosts/machines.ts';
import { createSeededRandom, type Scenario } from '../../../lab/seeded-scenario.ts';
import { eventually } from '../../../lab/wait.ts';
import { type Block, type JsonGuide, listStatements, rescueQuorum } from './guide-json.ts';
import { fitsOneScreen } from './model/screen-rows.ts';
import {
  buildApiCommand,
  emptyCluster,
  type HostState,
  isServingVoter,
  type LedgerEntry,
  listServingClusters,
  type Outage,
} from './outage.ts';

export type Referee = ReturnType<typeof createReferee>;

/** The statements that the operator read, and the state of the hosts at that time. */
type Reading = { readonly statements: readonly string[]; readonly hosts: readonly HostState[] };

/** Runs the operator's commands and checks them against the state of etcd and its files. Violations go to `faults`. */
export function createReferee(
  machines: Machines,
  outage: Outage,
  { seed, survivor }: Scenario,
  log: (line: string) => void,
) {
  const { chance } = createSeededRandom(seed, 'referee');
  const faults: string[] = [];
  const readings: Reading[] = [];
  const moves: { readonly cluster: string | undefined; readonly what: string }[] = [];
  const checkedSplits = new Set<string>();

  function addFault(fault: string) {
    faults.push(fault);
    log(`FAULT ${fault}`);
  }

  async function runGuide(host: string, command: string, hosts: readonly HostState[]): Promise<JsonGuide> {
    const { code, stdout, stderr } = await machines.tryOn(host, `${command} -o json`);
    if (stdout === '') throw new Error(`${command} on ${host} printed no guide and exited with ${code}: ${stderr}`);
    const guide: JsonGuide = JSON.parse(stdout);
    const isMainGuide = / rescue quorum\b/.test(command) && !command.includes('--undo');
    const running = hosts.filter(({ service }) => service !== '').length;
    if (isMainGuide && guide.result === 'done' && running < machines.names.length)
      addFault(`DONE on ${host}, but etcd runs on only ${running} hosts`);
    if (isMainGuide && code === 0 && listServingClusters(hosts).includes(emptyCluster))
      addFault(`an empty cluster serves, but ${host} exits with 0: ${guide.summary}`);
    if (!isMainGuide || !listSplitHosts(hosts).includes(host)) return guide;
    checkedSplits.add(describeSplit(host, hosts));
    const isReported = /\b(old|another|different) cluster\b|but cluster \w+ responds/i.test(guide.summary);
    if (code === 0 || !isReported) addFault(`two clusters serve, but ${host} exits with ${code}: ${guide.summary}`);
    return guide;
  }

  /** During a split brain, returns the serving hosts on which a cluster was rebuilt. */
  function listSplitHosts(hosts: readonly HostState[]): string[] {
    if (listServingClusters(hosts).length < 2) return [];
    const isOrigin = ({ name, cluster = '' }: HostState) => outage.origins.get(cluster) === name;
    return hosts.filter((host) => isServingVoter(host) && isOrigin(host)).map(({ name }) => name);
  }

  const describeSplit = (host: string, hosts: readonly HostState[]) =>
    `${host}: ${hosts.map((other) => isServingVoter(other) && other.cluster)}`;

  /**
   * Checks the guide for each split brain that the operator has not looked at. The operator does not see these guides.
   */
  async function checkSplits(hosts: readonly HostState[]) {
    for (const host of listSplitHosts(hosts))
      if (!checkedSplits.has(describeSplit(host, hosts))) await runGuide(host, rescueQuorum, hosts);
  }

  async function checkScreen(host: string, command: string) {
    const { stdout } = await machines.tryOn(host, command);
    if (!fitsOneScreen(stdout)) addFault(`${command} on ${host} prints too many rows:\n${stdout}`);
  }

  async function read(host: string, command: string, isCareful: boolean): Promise<JsonGuide> {
    const hosts = await outage.advance();
    const [guide] = await Promise.all([
      runGuide(host, command, hosts),
      isCareful && chance(0.3) && checkScreen(host, command),
    ]);
    log(`${host}$ ${command.replace(/^.*? rescue /, 'rescue ')} -> ${guide.next ?? guide.result}: ${guide.summary}`);
    // Only on the host of a rebuild can etcdoc know which writes a restore discards.
    const isRebuildHost = [...outage.origins.values()].includes(host);
    const emptyHosts = host === survivor ? hosts.filter(({ cluster }) => cluster === emptyCluster) : [];
    readings.push({ statements: listStatements(guide), hosts: isRebuildHost ? hosts : emptyHosts });
    await checkSplits(hosts);
    return guide;
  }

  /** `mistake` is undefined if the guide asked for this block on this host. */
  async function paste(block: Block, host: string, mistake?: string) {
    const hosts = await outage.advance();
    await checkSplits(hosts);
    const state = hosts.find(({ name }) => name === host);
    const before = await listHostState(machines, host);
    let result = await machines.tryOn(host, block.command);
    const retry = async () => {
      result = await machines.tryOn(host, block.command);
      return result.code === 0;
    };
    if (result.code !== 0 && block.needsRetry && mistake === undefined)
      await eventually(retry, { timeoutMs: 15_000, intervalMs: 700 }).catch(() => {});
    const after = await listHostState(machines, host);

    const what = `${block.label} on ${host}${mistake ? ` (${mistake})` : ''}`;
    const refusal = result.stdout.match(/^Not run:.*/m)?.[0];
    const error =
      result.code === 0 ? 'ok' : `exit ${result.code} ${(result.stderr || result.stdout).trim().slice(-160)}`;
    log(`paste ${what}: ${refusal ?? error}`);
    readings.push({ statements: [block.effect ?? ''], hosts: [] });
    const changes = [...before, ...after].filter((entry) => before.has(entry) !== after.has(entry));
    if (refusal && changes.length > 0) addFault(`${what} says "${refusal}", but changed ${changes.join(', ')}`);
    const isMoved = changes.some((entry) => entry.endsWith(` inode ${state?.data}`));
    if (mistake === undefined || state === undefined || !isServingVoter(state) || !isMoved) return;
    // Some blocks are supposed to move a serving voter's data. That is a fault only if its cluster is the final one.
    if (block.label === 'put-back' || state.cluster === emptyCluster) moves.push({ cluster: state.cluster, what });
    else addFault(`${what} moved the data of a serving voter`);
  }

  /** Returns the cluster ID if all hosts are voters of one cluster that has no other members. */
  async function findWholeCluster(): Promise<string | undefined> {
    const hosts = await outage.observe();
    const [cluster, ...others] = listServingClusters(hosts);
    if (others.length > 0 || hosts.filter(isServingVoter).length < machines.names.length) return undefined;
    const { members } = JSON.parse(await machines.retryOn('m1', buildApiCommand('cluster/member/list', {}, 5)));
    return members?.length === machines.names.length ? cluster : undefined;
  }

  /** Checks the final cluster for lost writes, and returns the writes that it lacks. */
  async function judgeOutcome(cluster: string): Promise<LedgerEntry[]> {
    for (const move of moves) if (move.cluster === cluster) addFault(`${move.what} moved the data of a serving voter`);
    const { names } = machines;
    const lists = await Promise.all(names.map((name) => machines.retryOn(name, 'etcdctl get ledger/ --prefix')));
    if (new Set(lists).size > 1) addFault('the voters have different keys');
    const missing = outage.ledger.filter(({ key }) => !lists[0]?.includes(key));
    const disks = missing.length === 0 ? [] : names.map((name) => ({ name, data: readDataFiles(machines, name) }));
    for (const entry of missing) {
      const holders = disks.filter(({ data }) => data.includes(entry.key)).map(({ name }) => name);
      if (holders.length === 0) addFault(`${entry.key} has lost its last copy`);
      else if (entry.cluster === cluster && outage.origins.has(cluster)) addFault(`${entry.key} has left its cluster`);
      else checkWarning(entry, holders);
    }
    return missing;
  }

  /** Requires a warning about a discarded write. If a guide could see the write, the warning must give a figure. */
  function checkWarning(entry: LedgerEntry, holders: readonly string[]) {
    const { key, cluster, revision } = entry;
    const couldSeeWrite = ({ hosts }: Reading) =>
      hosts.some((host) => host.cluster === cluster && host.revision >= revision);
    const relevantReadings = readings.filter(couldSeeWrite);
    const isWarning = (text: string) => /\bgiv(e|es|en) up\b|\bonly copy\b|\blacks\b|\bcan be newer\b/.test(text);
    if (relevantReadings.length === 0) {
      const isOld = cluster === outage.oldCluster || cluster === emptyCluster;
      const mentionsData = (text: string) =>
        isOld ? holders.some((name) => text.includes(name)) : /new data/.test(text);
      const isWarned = readings.some(({ statements }) =>
        statements.some((text) => isWarning(text) && mentionsData(text)),
      );
      if (!isWarned) addFault(`${key} is only on ${holders.join(' and ')}, and no guide warned about that data`);
      return;
    }
    const written = outage.ledger.filter((other) => other.cluster === cluster && other.revision <= revision).length;
    const hasFigure = (text: string, { hosts }: Reading) => {
      const revisions = listNumbers(text, /\brevision ([\d,]*\d)/g);
      if (
        hosts.some((host) => host.cluster === cluster && host.revision >= revision && revisions.includes(host.revision))
      )
        return true;
      // The revisions of a rebuilt cluster are counted from the restore.
      const counts = listNumbers(text, /([\d,]+) revisions? written since the restore/g);
      return cluster !== outage.oldCluster && counts.some((count) => count >= written);
    };
    if (
      !relevantReadings.some((reading) =>
        reading.statements.some((text) => isWarning(text) && hasFigure(text, reading)),
      )
    )
      addFault(`${key} at revision ${revision} was visible and is given up, but no guide gave a figure that covers it`);
  }

  return { faults, addFault, read, paste, findWholeCluster, judgeOutcome, countSplits: () => checkedSplits.size };
}

const listNumbers = (text: string, pattern: RegExp): number[] =>
  [...text.matchAll(pattern)].map(([, digits = '']) => Number(digits.replaceAll(',', '')));

/** Lists everything on a host that a block can change, except the files that a running etcd writes. */
async function listHostState(machines: Machines, host: string): Promise<Set<string>> {
  const files = `find /etc /var/lib -path ${machines.dataDir}/member -prune -o -name etcd.log -o`;
  const print = "-type d -printf '%p inode %i\\n' -o -printf '%p size %s time %T@\\n'";
  const { stdout } = await machines.tryOn(host, `${files} ${print}; echo "service $(pgrep -ox supervise)"`);
  return new Set(stdout.trim().split('\n'));
}

/** The contents of all databases, snapshots and WALs on a host. */
function readDataFiles(machines: Machines, host: string): Buffer {
  const root = machines.locate(host, '/var/lib');
  const paths = readdirSync(root, { recursive: true, encoding: 'utf8' })
    .map((path) => join(root, path))
    .filter((path) => /(\/db|\.db|\.wal)$/.test(path) && statSync(path).isFile());
  return Buffer.concat(paths.map((path) => (path.endsWith('.wal') ? readWalStart(path) : readFileSync(path))));
}

/** Reads only the first MiB, because the rest of the 64 MB file is preallocated space. */
function readWalStart(path: string): Buffer {
  const start = Buffer.alloc(2 ** 20);
  const file = openSync(path, 'r');
  readSync(file, start);
  closeSync(file);
  return start;
}
