import { mapValues } from '../../util/collections.ts';
import { joinNames } from '../../util/format.ts';
import { quoteShellArg } from '../../util/strings.ts';
import type { FaultFact, FaultKind, FaultNames } from '../sample/fault-facts.ts';
import { describeSupervisor, type StartFault } from '../sample/local-node.ts';
import { formatSettingFix } from './setting-fixes.ts';

/** `text` is a clause that names the file or the setting, and `brief` is that clause without directories. */
export type DescribedFault = StartFault & Wording & { readonly brief: string };

type Wording = { readonly text: string; readonly remedy: string };

export function describeFault(fault: StartFault): DescribedFault {
  const { fact, effect, pending } = fault;
  if (fact.kind === 'worded') return { ...fault, text: fact.text, brief: fact.brief, remedy: fact.remedy };
  const { text, remedy } = applyWording(fact, effect);
  const brief = applyWording(mapValues<string, string, string>(fact, omitDirectory) as FaultFact, effect).text;
  if (pending === undefined) return { ...fault, text, brief, remedy };
  const files = joinNames(pending.files);
  return {
    ...fault,
    text: `with the settings in ${files}, ${text}`,
    brief: `with the settings in ${joinNames(pending.files.map(omitDirectory))}, ${brief}`,
    remedy: `Correct ${joinNames(pending.keys, 'or')} in ${files}`,
  };
}

/** Describes the faults that have one of these effects. Those that are only for the gate are left out. */
export function listFaults(
  node: { readonly faults?: readonly StartFault[] | undefined } | undefined,
  ...effects: StartFault['effect'][]
): readonly DescribedFault[] {
  return (node?.faults ?? [])
    .filter(({ effect, answer, isSilent }) => answer !== 'note' && !isSilent && effects.includes(effect))
    .map(describeFault);
}

/** Only a path that ends in a name with an extension is shortened, because "etcd" alone would be ambiguous. */
const omitDirectory = (path: string): string => path.replace(/^\/\S*\/(?=[\w-]+\.\w)/, '');

type Wordings = { [Kind in FaultKind]: (names: FaultNames<Kind>, effect: StartFault['effect']) => Wording };

const applyWording = <Kind extends FaultKind>(fact: FaultFact<Kind>, effect: StartFault['effect']): Wording =>
  wordings[fact.kind](fact, effect);

const restoreProgram = (config: string): string => `Restore that file, or correct ${config}`;

const findData = (config: string): string =>
  `Check --data-dir and --wal-dir in ${config}, and look for an unmounted volume`;

const inspectData = (dataDir: string): string =>
  `Save a snapshot if a member still responds. Then run etcdoc inspect ${quoteShellArg(dataDir)}, which shows how to recover`;

const grantDataAccess = (file: string, user: string, dataDir: string): string =>
  `Make user ${user} the owner of everything in ${dataDir}, and check the mode of ${file}`;

const mebibyte = 2 ** 20;

/** The rounding never understates the missing space. */
const describeMissingRoom =
  (condition: string) =>
  ({ directory, databaseBytes, freeBytes }: FaultNames<'no-room-for-copy'>): Wording => {
    const needed = Math.ceil(Number(databaseBytes) / mebibyte);
    const free = Math.floor(Number(freeBytes) / mebibyte);
    return {
      text: `its start copies the database (${needed} MiB) to ${directory}${condition}, but only ${free} MiB is free`,
      remedy: `Free or add at least ${needed - free} MiB of space on the file system of ${directory}`,
    };
  };

const describeMove =
  (alternative: string) =>
  ({ listed, address }: FaultNames<'member-moved'>): Wording => ({
    text: `the member list has ${listed}, but this host is now ${address}`,
    remedy: `Give the host its old address back. If you cannot, ${alternative}`,
  });

const describeUnservedUrl =
  (flag: string, users: string) =>
  ({ url, config }: FaultNames<'peer-url-unserved'>): Wording => ({
    text: `${flag} lacks ${url}, which ${users}`,
    remedy: `Put ${url} in ${flag} in ${config}`,
  });

const restorePem = (config: string): string => `Restore the right file, or correct its path in ${config}`;

/** If etcd starts but trust fails, either of two files can be the wrong one, and one can be the API server's. */
const undoTlsChange = 'Undo the last change to the certificates or their paths';

const describePem =
  (describe: (name: string) => string) =>
  ({ file, role, config }: FaultNames<'pem-missing'>, effect: StartFault['effect']): Wording => ({
    text: describe(`${file} (${role})`),
    remedy: effect === 'tls' ? restorePem(config) : undoTlsChange,
  });

const describeValidity =
  (problem: string) =>
  ({ file, role }: FaultNames<'expired'>): Wording => ({
    text: `${file} (${role}) ${problem}`,
    remedy: 'Check the clock of the host, then renew the certificate',
  });

const describeBoot =
  (verb: string) =>
  ({ unit, state }: FaultNames<'unit-masked'>): Wording => ({
    text: `${unit}.service is ${state || 'not enabled'}, so systemd does not start it at boot`,
    remedy: `Run systemctl ${verb} ${quoteShellArg(unit)}`,
  });

const wordings: Wordings = {
  uninspected: () => ({ text: 'the files of its next start could not be read', remedy: '' }),
  unreadable: ({ file, problem }) => ({
    text: file === '' ? problem : `${file} ${problem}`,
    remedy: 'Correct or restore that file',
  }),
  'manifest-moved': ({ manifest, file }) => ({
    text: `${manifest} does not exist`,
    remedy: `Move ${file} back to that path`,
  }),
  'stray-manifest': ({ manifest, file }) => ({
    text: `the kubelet can start etcd from ${file} instead of ${manifest}`,
    remedy: `Move ${file} out of that directory`,
  }),
  'no-manifest': ({ manifest }) => ({
    text: `${manifest} does not exist, so nothing would start etcd`,
    remedy: `Put ${manifest} back`,
  }),
  'file-missing': ({ file, config }) => ({ text: `${file} does not exist`, remedy: restoreProgram(config) }),
  'not-executable': ({ file, config }) => ({ text: `${file} is not executable`, remedy: restoreProgram(config) }),
  'rejected-setting': ({ setting, config, problem, fix, value }) => ({
    text: `${setting} in ${config} is ${problem}`,
    remedy: `Edit ${setting} in ${config}: ${formatSettingFix({ fix, value })}`,
  }),
  'unknown-user': ({ user, unit }) => ({
    text: `the user ${user} of ${unit} does not exist`,
    remedy: `Create that user, or correct User= in ${unit}`,
  }),
  'closed-file': ({ file, user }) => ({
    text: `${file} is not readable by etcd's user ${user}`,
    remedy: `Make ${user} the owner of ${file}`,
  }),
  'closed-data': ({ file, user, dataDir }) => ({
    text: `etcd's user ${user} lacks permissions on ${file}`,
    remedy: grantDataAccess(file, user, dataDir),
  }),
  'data-needs-acl': ({ file, user, dataDir }) => ({
    text: `etcd's user ${user} needs an ACL on ${file}, which is not checked`,
    remedy: grantDataAccess(file, user, dataDir),
  }),

  'no-volume': ({ config }) => ({ text: '--data-dir is not on a volume', remedy: `Correct it in ${config}` }),
  'no-data': ({ dataDir, config }) => ({ text: `${dataDir} (--data-dir) has no data`, remedy: findData(config) }),
  'no-wal': ({ walDir, config }) => ({ text: `${walDir} has no WAL`, remedy: findData(config) }),
  'truncated-database': ({ file, dataDir }) => ({ text: `${file} is truncated`, remedy: inspectData(dataDir) }),
  'truncated-wal': ({ walDir, dataDir }) => ({
    text: `the WAL in ${walDir} is truncated`,
    remedy: inspectData(dataDir),
  }),
  'removed-member': ({ dataDir, memberId }) => ({
    text: `${dataDir} has the data of a removed member`,
    remedy: `Do not start etcd with it. Run etcdoc rescue member ${memberId}, which shows how to join with an empty directory`,
  }),
  'not-mounted': ({ mountPoint }) => ({
    text: `${mountPoint} is in /etc/fstab, but is not mounted`,
    remedy: `If etcd's data is on that volume, stop etcd, mount it and start etcd. Otherwise remove it from /etc/fstab`,
  }),
  'not-in-fstab': ({ mountPoint }) => ({
    text: `${mountPoint} is not in /etc/fstab, so it is possibly not mounted at boot`,
    remedy: 'Add it to /etc/fstab',
  }),
  'read-only': ({ directory, mountPoint }) => ({
    text: `${directory} is on a read-only file system`,
    remedy: `Check dmesg for disk errors, then make ${mountPoint} writable`,
  }),
  'no-room-for-copy': describeMissingRoom(''),
  'no-room-for-fallback': describeMissingRoom(' if its server URL is unreachable'),

  'token-rejected': ({ file }) => ({
    text: `the server token in ${file || 'its environment'} does not open the cluster's bootstrap data`,
    remedy: 'Set the current token. After a rotation, it is in server/token on the server that ran the rotation',
  }),
  'token-unread': () => ({ text: 'its server token is not checked', remedy: '' }),
  'no-bootstrap-data': () => ({ text: 'etcd has no bootstrap data to check its server token against', remedy: '' }),

  'foreign-address': ({ address, flag, config }) => ({
    text: `${address} (--${flag}) is not an address of this host`,
    remedy: `Give the host that address back, or correct ${config}`,
  }),
  'member-moved': describeMove('run etcdctl member update'),
  'server-moved': describeMove('replace the member (etcdoc rescue member)'),
  'only-server-moved': describeMove('copy the data directory and start the server once with --cluster-reset'),
  'peer-url-unserved': describeUnservedUrl('--listen-peer-urls', 'its peers use'),
  'client-url-unserved': describeUnservedUrl('--listen-client-urls', 'the API server uses'),

  'tls-flag-unset': ({ flag, neededBy, config }) => ({
    text: `--${flag} is not set, but ${neededBy} needs it`,
    remedy: `Set --${flag} in ${config}`,
  }),
  'pem-missing': describePem((name) => `${name} does not exist`),
  'pem-empty': describePem((name) => `${name} is empty`),
  'no-certificate': describePem((name) => `${name} has no valid certificate`),
  'no-private-key': describePem((name) => `${name} has no valid private key`),
  'key-mismatch': ({ file, role, otherFile, otherRole, config }) => ({
    text: `${file} (${role}) does not match ${otherFile} (${otherRole})`,
    remedy: restorePem(config),
  }),
  untrusted: ({ file, role, otherFile, otherRole }) => ({
    text: `${file} (${role}) does not verify ${otherFile} (${otherRole})`,
    remedy: undoTlsChange,
  }),
  'usage-missing': ({ file, role, usage }) => ({
    text: `${file} (${role}) lacks the key usage ${usage}`,
    remedy: undoTlsChange,
  }),
  'name-missing': ({ file, role, name, otherNames }) => ({
    text: `${file} (${role}) is not valid for ${name}${otherNames === '' ? '' : `, only for ${otherNames}`}`,
    remedy: `Install a certificate and key for ${name}. etcd loads them without a restart`,
  }),
  expired: describeValidity('has expired'),
  'not-yet-valid': describeValidity('is not valid yet'),

  'supervisor-failing': ({ unit, error }) => ({
    text: `${describeSupervisor({ unit, state: 'failing' })}${error === '' ? '' : `: ${error}`}`,
    remedy: `Fix that error (journalctl -u ${unit}). Until then, nothing starts etcd after a reboot`,
  }),
  'journal-timeout': ({ unit }) => ({ text: `the journal of ${unit} was not read in time`, remedy: '' }),
  'unit-not-loaded': ({ unit, state }) => ({
    text: `systemd cannot load ${unit}.service (${state})`,
    remedy: `Correct the error that systemctl status ${quoteShellArg(unit)} shows, and run systemctl daemon-reload`,
  }),
  'unit-removed': ({ unit }) => ({
    text: `${unit}.service does not exist, so nothing would start etcd`,
    remedy: `Put ${unit}.service back, and run systemctl daemon-reload`,
  }),
  'unit-masked': describeBoot('unmask'),
  'unit-not-enabled': describeBoot('enable'),
  worded: ({ text, remedy }) => ({ text, remedy }),
};
