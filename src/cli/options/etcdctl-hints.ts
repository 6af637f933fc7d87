/** etcdoc's equivalents for commands of etcdctl and other tools. */
const commandHints: Readonly<Record<string, string>> = {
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

const etcdctlOnlyCommands = ['put', 'del', 'txn', 'lease', 'lock', 'elect', 'user', 'role', 'auth'];

const notNeeded = 'remove it';

const flagHints: Readonly<Record<string, string>> = {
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

const etcdctlFormats = ['simple', 'table', 'fields', 'json', 'protobuf'];

export function getCommandHint(name: string): string | undefined {
  if (etcdctlOnlyCommands.includes(name)) return `etcdoc does not change data or permissions, use etcdctl ${name}`;
  return Object.hasOwn(commandHints, name) ? `use ${commandHints[name]}` : undefined;
}

export const getFlagHint = (flag: string): string | undefined =>
  Object.hasOwn(flagHints, flag) ? flagHints[flag] : undefined;

/** Returns a hint if a short flag was used with its etcdctl meaning. */
export function getValueHint(flag: string, value: string): string | undefined {
  if (flag === '--window' && etcdctlFormats.includes(value)) return '-w sets the window, choose the format with -o';
  if (flag === '--interval' && /^[a-z][\w-]*(\.[\w-]+)+$/i.test(value))
    return `-d sets the interval, use --discovery-srv ${value}`;
  return undefined;
}
