const pemFields = ['file', 'role'] as const;
const pemPairFields = [...pemFields, 'otherFile', 'otherRole'] as const;
const copyFields = ['directory', 'databaseBytes', 'freeBytes'] as const;

/**
 * The faults that etcdoc can find in the next start of etcd, and the names that it stores for each. `config` is the
 * file to edit, and `role` is the flag or the program that uses a TLS file. `commands/fault-advice.ts` has the wording.
 */
export const faultFields = {
  // Files and settings
  uninspected: [],
  unreadable: ['file', 'problem'],
  'manifest-moved': ['manifest', 'file'],
  'stray-manifest': ['manifest', 'file'],
  'no-manifest': ['manifest'],
  'file-missing': ['file', 'config'],
  'not-executable': ['file', 'config'],
  'rejected-setting': ['setting', 'config', 'problem', 'fix', 'value'],
  'unknown-user': ['user', 'unit'],
  'closed-file': ['file', 'user'],
  'closed-data': ['file', 'user', 'dataDir'],
  'data-needs-acl': ['file', 'user', 'dataDir'],
  // Data
  'no-volume': ['config'],
  'no-data': ['dataDir', 'config'],
  'no-wal': ['walDir', 'config'],
  'truncated-database': ['file', 'dataDir'],
  'truncated-wal': ['walDir', 'dataDir'],
  'removed-member': ['dataDir', 'memberId'],
  'not-mounted': ['mountPoint'],
  'not-in-fstab': ['mountPoint'],
  'read-only': ['directory', 'mountPoint'],
  'no-room-for-copy': copyFields,
  'no-room-for-fallback': copyFields,
  // The token of an RKE2 or K3s server. `file` is empty if only the server's process has it.
  'token-rejected': ['file'],
  'token-unread': [],
  'no-bootstrap-data': [],
  // Addresses. A server is a node of RKE2 or K3s.
  'foreign-address': ['address', 'flag', 'config'],
  'member-moved': ['listed', 'address'],
  'server-moved': ['listed', 'address'],
  'only-server-moved': ['listed', 'address'],
  'peer-url-unserved': ['url', 'config'],
  'client-url-unserved': ['url', 'config'],
  // TLS
  'tls-flag-unset': ['flag', 'neededBy', 'config'],
  'pem-missing': [...pemFields, 'config'],
  'pem-empty': [...pemFields, 'config'],
  'no-certificate': [...pemFields, 'config'],
  'no-private-key': [...pemFields, 'config'],
  'key-mismatch': [...pemPairFields, 'config'],
  untrusted: pemPairFields,
  'usage-missing': [...pemFields, 'usage'],
  'name-missing': [...pemFields, 'name', 'otherNames'],
  expired: pemFields,
  'not-yet-valid': pemFields,
  // The supervisor. `state` is systemd's word for it.
  'supervisor-failing': ['unit', 'error'],
  'journal-timeout': ['unit'],
  'unit-not-loaded': ['unit', 'state'],
  'unit-removed': ['unit'],
  'unit-masked': ['unit', 'state'],
  'unit-not-enabled': ['unit', 'state'],
  /** A fault that is stored as text instead of facts. */
  worded: ['text', 'brief', 'remedy'],
} as const satisfies Readonly<Record<string, readonly string[]>>;

export type FaultKind = keyof typeof faultFields;

export type FaultNames<Kind extends FaultKind> = Readonly<Record<(typeof faultFields)[Kind][number], string>>;

/** What is wrong, without any wording. A name that is unknown is empty. */
export type FaultFact<Kinds extends FaultKind = FaultKind> = {
  [Kind in Kinds]: { readonly kind: Kind } & FaultNames<Kind>;
}[Kinds];
