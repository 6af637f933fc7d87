import { readProgramOutput } from '../../etcd/host/program-output.ts';
import { hasJournal, readJournalPart } from '../../etcd/host/read-journal.ts';
import { isPresent } from '../../model/core/step.ts';
import type { PodError, StartFault, SupervisorSample } from '../../model/sample/local-node.ts';
import { quoteLogText } from '../../text/redact-log.ts';
import { findPodError } from './kubelet-errors.ts';
import type { StartContext } from './start-context.ts';

type Unit = Pick<SupervisorSample, 'unit' | 'isEtcd'>;
type UnitProperties = Readonly<Partial<Record<string, string>>>;
type Place = Pick<StartContext, 'host' | 'visibility'>;

/** `shown` is empty if systemd did not respond. */
export type ShownUnit = Unit & { readonly shown: UnitProperties };

type SupervisorReport = {
  readonly supervisor?: SupervisorSample;
  readonly podError?: PodError | undefined;
  readonly faults: readonly StartFault[];
};

const properties = [
  'LoadState,ActiveState,SubState,Result,NRestarts,MainPID,NeedDaemonReload',
  'FragmentPath,UnitFileState,WantedBy,RequiredBy,TriggeredBy',
].join();
/** systemd can take seconds on a busy host. */
const showTimeoutMs = 3000;
const journalPart = { ms: 86_400_000, maxLines: 1500, timeoutMs: 4000 };

/** Asks systemd about the unit that starts etcd. */
export async function showUnit({ host, visibility }: Place, unit: Unit): Promise<ShownUnit> {
  const canAsk = host.root === '/' && visibility.kind === 'host';
  const args = ['show', `--property=${properties}`, '--', `${unit.unit}.service`];
  const output = (canAsk && (await readProgramOutput('systemctl', args, process.env, showTimeoutMs))) || '';
  return { ...unit, shown: Object.fromEntries(output.split('\n').map((line) => line.split('=', 2))) };
}

/** The unit's journal is read only if systemd or etcd gives a reason to. */
export async function inspectSupervisor(
  { host, visibility }: Place,
  { shown, ...unit }: ShownUnit,
  isEtcdRunning: boolean,
  signal: AbortSignal,
): Promise<SupervisorReport> {
  if (isUnknownToSystemd(shown)) return { faults: [] };
  const isCalm = isEtcdRunning && shown.ActiveState === 'active' && !(Number(shown.NRestarts) > 1);
  const until = Date.now() + 1000;
  if (unit.isEtcd || isCalm || !(await hasJournal(host.root, visibility))) return assessSupervisor(unit, shown, []);
  const since = until - (isEtcdRunning && shown.ActiveState === 'active' ? 4 * loopMs : journalPart.ms);
  const deadline = AbortSignal.any([signal, AbortSignal.timeout(journalPart.timeoutMs)]);
  const part = await readJournalPart(unit.unit, host.root, { ...journalPart, since, until }, deadline).catch(() => {});
  const lines = part?.lines ?? [];
  const podError = isEtcdRunning ? undefined : findPodError(lines, parseJournalTime(lines.at(-1)));
  const report = { ...assessSupervisor(unit, shown, lines), podError };
  if (part !== undefined || !deadline.aborted) return report;
  const fault: StartFault = {
    effect: 'supervisor',
    answer: 'note',
    fact: { kind: 'journal-timeout', unit: unit.unit },
  };
  return { ...report, faults: [...report.faults, fault] };
}

const fatalLine = /\blevel=fatal\b|"command failed"|Failed to start ContainerManager|\]: (?:F\d{4} |panic: |Error: )/;
const exitLine = /Main process exited|Control process exited/;
/** Without etcd, all of these programs keep logging that the API server is unreachable. */
const errorLine = /\blevel=error\b|msg="Failed to |\]: E\d{4} .*(?:etcd|manifest|container runtime)/;
const apiServerError = /:6443\b/;

/** systemd restarts these units after 5 or 10 s, so a run that has lasted this long has got past the error. */
const loopMs = 30_000;
/** An error counts as the reason for an exit that systemd reports within this time. */
const maxExitDelayMs = 10_000;

const parseJournalTime = (line = ''): number => Number.parseFloat(line) * 1000;

/** `lines` is the end of the unit's journal, oldest first. */
export function assessSupervisor(unit: Unit, shown: UnitProperties, lines: readonly string[]): SupervisorReport {
  const sinceReady = lines.slice(lines.findLastIndex((line) => / is up and running/.test(line)) + 1);
  const [fatal = [], reported = []] = [fatalLine, exitLine].map((mark) => sinceReady.filter((line) => mark.test(line)));
  const state = decideState(unit, shown, fatal.length >= reported.length ? fatal : reported);
  const error = sinceReady.findLast((line) => errorLine.test(line) && !apiServerError.test(line));
  // systemd's status line only says that the program failed. A clean stop has no such line.
  const status = reported.at(-1);
  const isExitReason = error && status && Math.abs(parseJournalTime(status) - parseJournalTime(error)) < maxExitDelayMs;
  const line = state === 'failing' || state === 'stopped' ? (fatal.at(-1) ?? (isExitReason ? error : status)) : error;
  const supervisor = { ...unit, state, lastError: line && quoteLogText(extractMessage(line)) };
  const faults = [findFailure(supervisor), findBootFault(supervisor, shown)].filter(isPresent);
  return state === 'unknown' && line === undefined ? { faults } : { supervisor, faults };
}

function decideState({ unit }: Unit, shown: UnitProperties, exits: readonly string[]): SupervisorSample['state'] {
  const { ActiveState: active, SubState, Result, NRestarts } = shown;
  const isRepeated = exits.length > 1;
  const isLooping = isRepeated && Date.now() - parseJournalTime(exits.at(-1)) < loopMs;
  // RKE2 and K3s report to systemd and in their log once a start has succeeded. The kubelet is active at once.
  const reportsReadiness = /^(?:rke2|k3s)/.test(unit);
  if (active === 'active') return isLooping && !reportsReadiness && NRestarts !== '0' ? 'failing' : 'running';
  const isRetrying =
    Number(NRestarts) > 1 && (SubState === 'auto-restart' || (active === 'activating' && exits.length > 0));
  if (isLooping || isRetrying || Result === 'start-limit-hit' || (isRepeated && reportsReadiness)) return 'failing';
  if (active === undefined) return 'unknown';
  return active === 'activating' || active === 'reloading' ? 'starting' : 'stopped';
}

/** Drops the prefixes of the journal and of klog, and the other fields of a structured line. */
function extractMessage(line: string): string {
  const text = line.replace(/^[\d.]+ \S+ \S+: (?:[EF]\d{4} [^\]]*\] )?/, '');
  const matches = text.matchAll(/\b(?:msg|err|error)="((?:[^"\\]|\\.)*)"|\b(?:err|error)=([^\s"]+)/g);
  const fields = [...matches].map(([, quoted, bare]) => quoted ?? bare);
  return fields.length === 0 ? text : fields.join(': ').replace(/\\+"/g, '"');
}

function findFailure({ unit, state, isEtcd, lastError = '' }: SupervisorSample): StartFault | undefined {
  if (state !== 'failing' || isEtcd) return undefined;
  return { effect: 'supervisor', answer: 'no', fact: { kind: 'supervisor-failing', unit, error: lastError } };
}

/** Something else starts etcd, such as a kubelet from a snap. A unit whose file was deleted stays active. */
export const isUnknownToSystemd = ({ LoadState, ActiveState }: UnitProperties): boolean =>
  LoadState === 'not-found' && ActiveState !== 'active';

/** In these states, a unit starts at boot if another one depends on it. */
const dependentStates = new Set(['disabled', 'static', 'indirect', 'generated', 'linked', 'alias']);

/** Lists the states that start at boot, so that any other is in doubt. Undefined if systemd did not respond. */
export function startsAtBoot(shown: UnitProperties): boolean | undefined {
  const { LoadState: load, UnitFileState: setting = '', WantedBy, RequiredBy, TriggeredBy } = shown;
  if (load === undefined) return undefined;
  const isWanted = dependentStates.has(setting) && Boolean(WantedBy || RequiredBy || TriggeredBy);
  return load === 'loaded' && (setting === 'enabled' || isWanted);
}

function findBootFault({ unit }: SupervisorSample, shown: UnitProperties): StartFault | undefined {
  if (startsAtBoot(shown) !== false) return undefined;
  const { LoadState: load = '', UnitFileState: setting = '' } = shown;
  const fault = { effect: 'supervisor', isSilent: true } as const;
  if (load !== 'loaded' && load !== 'masked')
    return { ...fault, answer: 'no', fact: { kind: 'unit-not-loaded', unit, state: load } };
  return {
    ...fault,
    // A cluster manager such as Pacemaker can start a unit that is not enabled.
    answer: setting === 'masked' ? 'no' : 'unknown',
    fact: { kind: load === 'masked' ? 'unit-masked' : 'unit-not-enabled', unit, state: setting },
  };
}
