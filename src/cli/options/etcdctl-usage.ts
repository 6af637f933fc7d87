/** ★ Commands of etcdctl and of other programs that etcdoc has under another name. */
const commands: Readonly<Record<string, string>> = {
  version: 'etcdoc --version',
  status: 'etcdoc check',
  health: 'etcdoc check',
  endpoint: 'etcdoc check',
  member: 'etcdoc check',
  alarm: 'etcdoc check, and etcdoc disarm to end alarms',
  get: 'etcdoc keys PREFIX for the names of keys, and etcdoc diagnose object KEY for one of them',
  ls: 'etcdoc keys PREFIX',
  watch: 'etcdoc entries --follow --prefix PREFIX DATA-DIRECTORY, on the host of a member',
};

const leftToEtcdctl = ['put', 'del', 'txn', 'lease', 'lock', 'elect', 'user', 'role', 'auth'];

const notNeeded = 'leave it out';

/** ★ Flags of etcdctl that etcdoc does not take, and what to do instead. */
const flags: Readonly<Record<string, string>> = {
  '--write-out': 'the format is -o here',
  '-w': 'the format is -o here',
  '--keys-only': 'leave it out, etcdoc keys PREFIX prints names only',
  '--prefix': 'leave it out, etcdoc keys PREFIX lists all keys that begin so',
  '--from-key': 'use etcdoc keys --after KEY',
  '--sort-by': 'use etcdoc keys --sort',
  '--cluster': 'leave it out, one endpoint is enough to find all members',
  '--insecure-transport': 'leave it out, http:// or https:// in the endpoint says it',
  '--insecure-discovery': notNeeded,
  '--keepalive-time': notNeeded,
  '--keepalive-timeout': notNeeded,
  '--debug': notNeeded,
};

const formats = ['simple', 'table', 'fields', 'json', 'protobuf'];

/** The command to use for a word that is none. */
export function commandInstead(word: string): string | undefined {
  if (leftToEtcdctl.includes(word)) return `etcdoc changes no data and no rights, use etcdctl ${word}`;
  return Object.hasOwn(commands, word) ? `use ${commands[word]}` : undefined;
}

/** What to do about a flag that does not exist. */
export const flagInstead = (flag: string): string | undefined => (Object.hasOwn(flags, flag) ? flags[flag] : undefined);

/** What to write where a short flag was given a value that it has in etcdctl. */
export function valueInstead(flag: string, value: string): string | undefined {
  if (flag === '--window' && formats.includes(value))
    return `-w is the window here, the format is ${value === 'json' ? '-o json' : '-o'}`;
  if (flag === '--interval' && /^[a-z][\w-]*(\.[\w-]+)+$/i.test(value))
    return `-d is the interval here, use --discovery-srv ${value}`;
  return undefined;
}
