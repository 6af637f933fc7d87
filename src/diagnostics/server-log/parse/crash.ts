/** ★ What Go prints when a program breaks or is given a wrong flag. One crash may print several of them: the first of this table says most. */
const signs = [
  'panic: .{0,2000} \\[recovered[\\w ,]{0,20}\\]$',
  'panic: ',
  'fatal error: ',
  'runtime: (?:out of memory|cannot allocate memory|failed to create new OS thread)|runtime/cgo: pthread_create failed',
  'SIG(?:BUS|SEGV|ILL|ABRT|FPE|QUIT|SYS|TRAP): ',
  '\\[signal SIG[A-Z]+: ',
];

const ofFlags = [
  'flag provided but not defined: |flag needs an argument: |bad flag syntax: ',
  'invalid (?:boolean )?value ".{0,2000}" for (?:flag )?-',
  'etcd on unsupported platform without ETCD_UNSUPPORTED_ARCH',
].join('|');

/** The beginning of any of them, as a part of a regular expression. */
export const crashSign = `(?:${[...signs.slice(1), ofFlags].join('|')})`;

const anyCrash = new RegExp(`^ {0,99}${crashSign}`);
const ranked = signs.map((sign) => new RegExp(`^(?:${sign})`));

/** The rank of a line that etcd itself has logged as it ended, which says more than all that Go prints. */
export const logged = -1;
/** The rank of a line that is a whole end by itself. */
export const alone = 99;

/** How much a line says of a crash, the lowest most; undefined when it tells of none. */
export function crashRank(text: string): number | undefined {
  if (!anyCrash.test(text)) return undefined;
  const rank = ranked.findIndex((sign) => sign.test(text.trim()));
  // Go indents a panic that came while another one was under way.
  return rank < 0 ? alone : rank + (text.startsWith(' ') ? signs.length : 0);
}

const traces = [
  /\s|#011|$/,
  /goroutine \d+ |created by |runtime stack:|runtime: |unexpected fault address|panic during panic|exit status \d|PC=0x/,
  /[\w./@%-]{1,200}(?:\.\(\*?[\w.[\]]{1,99}\)[\w.-]{1,99})?\(.{0,300}\)$|\S{1,300}\.(?:go|s):\d+(?: |$)|\w{1,6} +0x[\da-f]+$/,
  /[Uu]sage\b|[A-Z][\w ()-]{1,60}:$|--?[a-z]|etcd (?:\[flags\]|--|gateway$|grpc-proxy$)|CAUTIOUS|\[[\w.]{1,12} blob data\]/,
];
const trace = new RegExp(`^(?:${traces.map(({ source }) => source).join('|')})`);

/** Whether a line is of the stack trace or the usage text that follows. */
export const isTrace = (text: string): boolean => trace.test(text);
