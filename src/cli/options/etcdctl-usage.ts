/** ★ Commands of etcdctl and of other programs that etcdoc has under another name. */
const commands: Readonly<Record<string, string>> = {
  version: 'etcdoc --version',
  status: 'etcdoc check',
  health: 'etcdoc check',
  endpoint: 'etcdoc check',
  member: 'etcdoc check',
  alarm: 'etcdoc check to list alarms, and etcdoc disarm to disarm them',
  get: 'etcdoc keys PREFIX to list keys, and etcdoc diagnose object KEY to show one',
  ls: 'etcdoc keys PREFIX',
  watch: 'etcdoc entries --follow --prefix PREFIX DATA-DIRECTORY on the host of a member',
};

const leftToEtcdctl = ['put', 'del', 'txn', 'lease', 'lock', 'elect', 'user', 'role', 'auth'];

const notNeeded = 'remove it';

/** ★ Flags of etcdctl that etcdoc does not take, and what to do instead. */
const flags: Readonly<Record<string, string>> = {
  '--write-out': 'choose the format with -o',
  '-w': 'choose the format with -o',
  '--keys-only': 'remove it, etcdoc keys PREFIX prints only names',
  '--prefix': 'remove it, etcdoc keys PREFIX already lists all keys with that prefix',
  '--from-key': 'use etcdoc keys --after KEY',
  '--sort-by': 'use etcdoc keys --sort',
  '--cluster': 'remove it, one endpoint is enough to find all members',
  '--insecure-transport': "remove it, the endpoint's http:// or https:// decides that",
  '--insecure-discovery': notNeeded,
  '--keepalive-time': notNeeded,
  '--keepalive-timeout': notNeeded,
  '--debug': notNeeded,
};

const formats = ['simple', 'table', 'fields', 'json', 'protobuf'];

/** The command to use for a word that is none. */
export function commandInstead(word: string): string | undefined {
  if (leftToEtcdctl.includes(word)) return `etcdoc does not change data or permissions, use etcdctl ${word}`;
  return Object.hasOwn(commands, word) ? `use ${commands[word]}` : undefined;
}

/** What to do about a flag that does not exist. */
export const flagInstead = (flag: string): string | undefined => (Object.hasOwn(flags, flag) ? flags[flag] : undefined);

/** What to write where a short flag was given a value that it has in etcdctl. */
export function valueInstead(flag: string, value: string): string | undefined {
  if (flag === '--window' && formats.includes(value)) return '-w sets the window, choose the format with -o';
  if (flag === '--interval' && /^[a-z][\w-]*(\.[\w-]+)+$/i.test(value))
    return `-d sets the interval, use --discovery-srv ${value}`;
  return undefined;
}
