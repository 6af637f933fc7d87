/** Go's crash output, most informative first. One crash can print several of these. */
const crashMarkers = [
  'panic: .{0,2000} \\[recovered[\\w ,]{0,20}\\]$',
  'panic: ',
  'fatal error: ',
  'runtime: (?:out of memory|cannot allocate memory|failed to create new OS thread)|runtime/cgo: pthread_create failed',
  'SIG(?:BUS|SEGV|ILL|ABRT|FPE|QUIT|SYS|TRAP): ',
  '\\[signal SIG[A-Z]+: ',
];

const flagErrors = [
  'flag provided but not defined: |flag needs an argument: |bad flag syntax: ',
  'invalid (?:boolean )?value ".{0,2000}" for (?:flag )?-',
  'etcd on unsupported platform without ETCD_UNSUPPORTED_ARCH',
].join('|');

/** Regex source that matches the start of any crash or flag error. */
export const crashPrefix = `(?:${[...crashMarkers.slice(1), flagErrors].join('|')})`;

const anyCrash = new RegExp(`^ {0,99}${crashPrefix}`);
const ranked = crashMarkers.map((marker) => new RegExp(`^(?:${marker})`));

/** A fatal line that etcd logged itself outranks all output of the Go runtime. */
export const loggedCrashRank = -1;
/** The rank of a flag error, which is an exit by itself. */
export const standaloneCrashRank = 99;

/** A lower rank is more informative. Returns undefined if the line is not about a crash. */
export function rankCrashLine(text: string): number | undefined {
  if (!anyCrash.test(text)) return undefined;
  const rank = ranked.findIndex((marker) => marker.test(text.trim()));
  // Go indents a panic that occurs during another panic.
  return rank < 0 ? standaloneCrashRank : rank + (text.startsWith(' ') ? crashMarkers.length : 0);
}

const traceMarkers = [
  /\s|#011|$/,
  /goroutine \d+ |created by |runtime stack:|runtime: |unexpected fault address|panic during panic|exit status \d|PC=0x/,
  /[\w./@%-]{1,200}(?:\.\(\*?[\w.[\]]{1,99}\)[\w.-]{1,99})?\(.{0,300}\)$|\S{1,300}\.(?:go|s):\d+(?: |$)|\w{1,6} +0x[\da-f]+$/,
  /[Uu]sage\b|[A-Z][\w ()-]{1,60}:$|--?[a-z](?![\w-]{0,60} (?:must|is|has|cannot|requires) )|etcd (?:\[flags\]|--|gateway$|grpc-proxy$)|CAUTIOUS|\[[\w.]{1,12} blob data\]/,
];
const traceLine = new RegExp(`^(?:${traceMarkers.map(({ source }) => source).join('|')})`);

/** Whether the line is part of a stack trace or of the usage text. */
export const isStackOrUsage = (text: string): boolean => traceLine.test(text);
