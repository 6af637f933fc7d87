import { capitalize, quoteShellArg } from '../../util/strings.ts';
import { isPresent, type Optional, onHost, type Step } from '../core/step.ts';
import type { StartFault } from '../sample/local-node.ts';
import type { ProbeEvidence } from '../sample/log-sample.ts';
import type { LocalNode } from '../sample/sample.ts';

/** The facts that make advice specific. A log file by itself has none of them. */
type ExitDetails = {
  /** The flag, file or address that the error names. */
  readonly subject?: string | undefined;
  readonly host?: { readonly label: string } | undefined;
  readonly manifest?: string | undefined;
  readonly configFile?: string | undefined;
  readonly flagsLocation?: string | undefined;
  readonly dataDir?: string | undefined;
  readonly walDir?: string | undefined;
  /** The name and the peer URL in the member's settings. */
  readonly configured?: LocalNode['configured'];
  /** The command that replaces this member. */
  readonly replacement?: Step | undefined;
};

export type ExitAdvice = {
  /** The reason in a few words. The logged text is used if there is none. */
  readonly reason?: ((details: ExitDetails) => string | undefined) | undefined;
  /** The subject is only the name of a flag, so pages without a token can show it. */
  readonly isSubjectPublic?: true | undefined;
  /** The background, for reports that have room for it. */
  readonly meaning?: string | undefined;
  /** The fix comes first. */
  readonly steps: (details: ExitDetails) => readonly Optional<Step>[];
  /** A fault with this effect gives the first step, and the reason if etcd's error has no subject. */
  readonly faultEffect?: StartFault['effect'] | undefined;
  /** The steps include the restart, or a restart would not help. */
  readonly coversRestart?: true | undefined;
};

const locateSettings = ({ manifest, flagsLocation }: ExitDetails): string =>
  manifest ?? flagsLocation ?? "etcd's arguments, environment or config file";

const run = ({ host }: ExitDetails, command: string, remark: string): Step => onHost(host ?? '', command, remark);

const formatRescue = ({ configured }: ExitDetails): string =>
  `etcdoc rescue member ${quoteShellArg(configured?.name ?? 'NAME')}`;

const adviseInspect = (meaning: string, reason?: string): ExitAdvice => ({
  reason: () => reason,
  faultEffect: 'data',
  meaning,
  steps(details) {
    const { dataDir = 'DATA-DIR', walDir } = details;
    const paths = `${quoteShellArg(dataDir)}${walDir === undefined ? '' : ` --wal-dir ${quoteShellArg(walDir)}`}`;
    return [run(details, `etcdoc inspect ${paths}`, 'shows how to recover')];
  },
  coversRestart: true,
});

/** What to do about each reason for an exit. `diagnose logs` and the causes both read this table. */
const exitAdvice = {
  'unknown-flag': {
    reason: ({ subject }) => subject && `unknown flag ${subject}`,
    isSubjectPublic: true,
    meaning:
      'This release does not start with that flag. 3.6 removed the v2 API and proxy flags, and 3.7 removed every --experimental-... flag.',
    faultEffect: 'exit',
    steps: ({ subject = 'that flag', manifest, flagsLocation }) => [
      `Remove ${subject} from ${manifest ?? flagsLocation ?? "etcd's arguments"}`,
      subject.startsWith('--experimental-') && 'If you need its effect, find its successor in etcd --help',
    ],
  },
  'bad-setting': { faultEffect: 'exit', steps: (details) => [`Correct that setting in ${locateSettings(details)}`] },
  'bad-tls-file': {
    faultEffect: 'tls',
    steps: (details) => [
      `Check that each certificate and key in ${locateSettings(details)} is set and intact, and that they match`,
    ],
  },
  'address-in-use': {
    reason: ({ subject = 'its address' }) => `${subject} is already in use`,
    steps(details) {
      const port = /:(\d{1,5})$/.exec(details.subject ?? '')?.[1];
      return [
        `Stop the process that listens on ${details.subject ?? 'its address'}, or give etcd another port`,
        run(details, `ss -ltnp${port === undefined ? '' : ` sport = :${port}`}`, 'shows that process'),
      ];
    },
  },
  'address-missing': {
    reason: ({ subject }) => subject && `${subject} is not an address of its host`,
    meaning: 'The host does not have that IP address.',
    steps: (details) => [
      `Give the host that IP address back, or correct ${details.configFile ? `node-ip in ${details.configFile}` : `the URLs in ${locateSettings(details)}`}`,
      run(details, 'ip -brief address', 'a new address also needs new certificates and etcdctl member update'),
    ],
  },
  'file-missing': {
    faultEffect: 'exit',
    reason: ({ subject }) => subject && `${subject} does not exist`,
    steps: (details) => [`Restore that file, or correct its path in ${locateSettings(details)}`],
  },
  'file-denied': {
    reason: ({ subject }) => subject && `permission denied for ${subject}`,
    steps: ({ subject }) => [
      `Give etcd's user access to ${subject ?? 'that path'}: check its owner, mode and SELinux label`,
      (subject?.includes('/member') ?? true) &&
        "If root restored or copied the data, change the owner of the whole data directory to etcd's user (chown -R)",
    ],
  },
  'read-only': {
    steps: (details) => ['Make that file system writable', run(details, 'dmesg | tail -n 50', 'shows disk errors')],
  },
  'io-error': {
    meaning: 'The disk returned an error.',
    steps: (details) => [
      'Copy the data directory if it is still readable, then repair or replace the disk',
      run(details, 'dmesg | tail -n 50', 'shows the failing device'),
    ],
  },
  'disk-full': {
    reason: () => 'no space left on its disk',
    meaning: 'The file system of the data directory is full, so etcd cannot write its WAL.',
    steps: (details) => [
      `Free disk space on ${details.host?.label ?? 'its host'}. Do not delete anything under member/`,
      run(details, 'df -h; df -i', 'shows which disk is full'),
    ],
  },
  'open-files': {
    reason: () => 'too many open files',
    meaning: 'etcd ran out of file descriptors: it accepts no connections, and exits when it needs a file.',
    steps: (details) => [
      'Raise its open file limit (LimitNOFILE of its service)',
      run(details, 'etcdoc diagnose clients', 'shows the connections while it runs'),
    ],
  },
  'out-of-memory': {
    reason: () => 'OOM killed',
    meaning: 'The kernel killed etcd because the host, service or container ran out of memory.',
    steps: (details) => [
      'Raise its memory limit, or free memory on its host',
      run(details, 'etcdoc diagnose clients', 'shows large requests while it runs'),
    ],
  },
  'not-run': {
    faultEffect: 'exit',
    meaning: 'systemd could not run etcd, because something that its unit names is missing or not accessible.',
    steps: () => ['Correct the executable, user, directory or environment file in its systemd unit'],
  },
  watchdog: {
    reason: () => 'killed by the systemd watchdog',
    meaning: 'systemd killed etcd because it sent no watchdog signal. etcd never sends one.',
    steps: () => ['Remove WatchdogSec= from its unit'],
  },
  'start-limit': {
    meaning: 'etcd failed so often that systemd no longer starts it.',
    steps: () => ['After the fix, run systemctl reset-failed and start the unit: systemd has stopped retrying'],
  },
  'database-too-old': adviseInspect(
    'The database is missing or lacks entries that etcd had applied, for example after a power failure.',
    'its database is older than its raft snapshot',
  ),
  'damaged-file': adviseInspect('A file in the data directory is damaged, which usually stops etcd from starting.'),
  storage: adviseInspect('etcd exited with an error about its data.'),
  'data-lost': {
    faultEffect: 'data',
    reason: () => 'its data directory is empty or outdated',
    meaning:
      'The member lost data that the cluster expects it to have: its data directory is new, different or an older copy. A restart does not fix that.',
    steps: (details) => [
      'Find the original data directory: check --data-dir and unmounted volumes',
      details.replacement ??
        `If it is gone and the others have quorum, run ${formatRescue(details)} on one of them. Without quorum, run etcdoc rescue quorum`,
    ],
    coversRestart: true,
  },
  removed: {
    faultEffect: 'data',
    reason: () => 'it was removed from the cluster',
    meaning: 'This member was removed, or the cluster was recreated without it (--force-new-cluster or a restore).',
    steps: (details) => [
      onHost(
        'to add it again, on a healthy member',
        `${formatRescue(details)} --peer-url ${quoteShellArg(details.configured?.peerUrl ?? 'PEER_URL')}`,
      ),
      'Keep its old data directory until you are sure that the others have all data',
    ],
    coversRestart: true,
  },
  'v2-data': {
    meaning: 'The member has data from the v2 API, which 3.6 and later reject.',
    steps: () => ['Go back to 3.5, migrate the v2 keys, and upgrade when etcdutl check v2store passes'],
  },
  downgrade: {
    meaning: 'A newer etcd release wrote this data.',
    steps: () => ['Run the member with the release that wrote its data'],
  },
  'join-rejected': {
    meaning: 'The member could not join.',
    steps: () => [
      'Check that its peers are reachable, and that --initial-cluster matches etcdctl member list, including this member',
    ],
  },
  fatal: {
    faultEffect: 'exit',
    steps: (details) => [
      `Fix this error if it names a setting or a file. Check recent changes to ${locateSettings(details)}`,
      ...adviseInspect('').steps(details),
    ],
  },
  /** Not a logged kind: the kubelet stopped or killed an etcd that was not responding. */
  'liveness-probe': {
    meaning: 'The kubelet restarts etcd after several failed liveness or startup probes.',
    steps: (details) => [
      'Find why etcd failed its probes: no leader, an alarm, a stalled disk, too little CPU, or a frozen process',
      run(details, 'etcdoc diagnose disk logs', 'shows the state of the disk, and the errors before the restart'),
      onHost(
        'wherever kubectl works',
        'kubectl -n kube-system describe pod -l component=etcd',
        'its events show the failed probes',
      ),
    ],
    coversRestart: true,
  },
  /** Not a logged kind: the kubelet keeps stopping an etcd that reports no error. */
  'stopped-by-kubelet': {
    meaning: 'The kubelet stops etcd if its pod sandbox is lost, its manifest changes or a probe fails.',
    steps: (details) => [
      run(details, `${readKubeletLog(details)} | grep -iE 'etcd|sandbox'`, 'shows why the kubelet restarts it'),
      // RKE2 chooses the cgroup driver of both programs, and rewrites the manifest.
      details.configFile === undefined &&
        'Use the same cgroup driver in the kubelet and the runtime: cgroupDriver: systemd needs SystemdCgroup = true in containerd',
      details.configFile === undefined
        ? `Check that the probes in ${details.manifest ?? 'its manifest'} use an address that etcd listens on, and that nothing rewrites the file`
        : `Check control-plane-probe-configuration, etcd-arg and kubelet-arg in ${details.configFile}`,
    ],
    coversRestart: true,
  },
} as const satisfies Readonly<Record<string, ExitAdvice>>;

export type ExitAdviceId = keyof typeof exitAdvice;

export const isExitAdviceId = (id: string): id is ExitAdviceId => Object.hasOwn(exitAdvice, id);

/** Recordings of a newer release can contain unknown ids. */
export const getExitAdvice = (id: string): ExitAdvice => exitAdvice[isExitAdviceId(id) ? id : 'fatal'];

/** The advice as prose, for the report of a log. */
export function formatExitAdvice(id: ExitAdviceId): string {
  const { meaning, steps } = getExitAdvice(id);
  return [meaning, ...steps({}).filter(isPresent).map(toSentence)].filter(isPresent).join(' ');
}

export const describeProbe = (evidence: ProbeEvidence): string =>
  evidence === 'failed-checks' ? 'after failed health checks' : 'without an OOM';

function toSentence(step: Step): string {
  if (typeof step === 'string') return `${step}.`;
  const { where, command, remark } = step;
  return `${where ? `${capitalize(where)}, run` : 'Run'} ${command}${remark ? ` (${remark})` : ''}.`;
}

function readKubeletLog({ dataDir = '' }: ExitDetails): string {
  const [, root] = /^(.*)\/server\/db\/etcd\/?$/.exec(dataDir) ?? [];
  return showKubeletLog(root === undefined ? undefined : toKubeletLogFile(root));
}

/** RKE2 runs the kubelet as a child process, which logs to a file below RKE2's data directory. */
export const toKubeletLogFile = (root: string): string => `${root}/agent/logs/kubelet.log`;

export const showKubeletLog = (file: string | undefined): string =>
  file === undefined ? 'journalctl -u kubelet --since -10min' : `tail -n 2000 ${quoteShellArg(file)}`;
