const raw = String.raw;

/** Regex source for a month as journalctl prints it in any locale: `Mar`, `oct.`, `de març`, `3月` or `Thg 3`. */
export const monthSource = String.raw`(?:Thg \d\d?|(?:de )?[A-Za-z\u00c0-\u1fff][A-Za-z\u00c0-\u1fff\u2019.]{2,9}|\d\d?[\u6708\uc6d4])`;

const clock = raw`\d\d:\d\d:\d\d(?:[.,]\d{1,9})?`;
export const isoTimeSource = raw`\d{4}-\d\d-\d\d[T ]${clock}(?:Z|[+-]\d\d:?\d\d)?`;
export const timeSource = raw`(?:${isoTimeSource}|${monthSource} {1,3}(?:\d?\d(?:,? \d{4}(?: @)?)? ${clock}|\d{4}-\d\d-\d\d ${clock} [\w+-]{1,6})|\d{10}(?:\.\d{1,9}|\d{3,9})?)`;
export const sinceBootSource = raw`\[ {0,9}\d{1,9}\.\d{6}(?: <[ \d.*]{1,20}>| {1,20})?\]`;
export const nameSource = raw`[\w][\w.-]{0,252}`;

/** What a tool puts before each line. The regex can capture `time`, `stream` and the names of the writer. */
export type LinePrefix = {
  readonly regex: RegExp;
  /** Applies only if no outer prefix has named a program. */
  readonly isOuter?: boolean;
};

const anchor = (source: string) => new RegExp(`^${source}`);

/**
 * The prefixes that logs and the output of commands share. Both arguments are regex sources. A prefix that looks like
 * ordinary words must be followed by `content`, and `notProgram` is content that looks like the name of a program.
 */
export function createLinePrefixes(content: string, notProgram: string) {
  const [time, name] = [timeSource, nameSource];
  return {
    // containerd and CRI-O.
    cri: { regex: anchor(`(?<time>${isoTimeSource}) (?<stream>std(?:err|out)) (?<mark>[FP])(?: |$)`) },
    // journalctl's short formats, and syslog.
    syslog: {
      regex: anchor(
        raw`(?:<\d{1,3}>)?(?:(?<time>${time})|${sinceBootSource}) (?!${notProgram}|Trace\[)(?:(?<host>[\w<*][\w.<>*-]{0,252}) |(?=\S{1,99}\[\d|kernel:|etcd:))(?!${notProgram})(?<program>[\w(/][\w.@/()\\-]{0,199})(?:\[(?<pid>\d{1,10})\])?:(?: |$)`,
      ),
    },
    // The same with the time and host cut off.
    process: { regex: anchor(raw`(?<program>[a-z][\w.-]{1,40})\[(?<pid>\d{1,10})\]: `), isOuter: true },
    // kubectl logs --prefix.
    kubectl: { regex: anchor(raw`\[pod/(?<pod>${name})/(?<container>${name})\](?: |$)`) },
    // kubectl logs --timestamps, CI jobs, logcli, Grafana's download as text.
    timestamp: { regex: anchor(raw`\[?(?<time>${time})\]?(?: \| |[ \t]|$)(?![CEWNIDT] ?(?:[|>$\u2026.]|$))`) },
    // docker compose and goreman; docker service logs.
    compose: { regex: anchor(raw`(?:\d\d:\d\d:\d\d +)?(?<container>\w[\w.-]{1,252})(?:@${name})? +\|(?: |$)`) },
    // grep with -H, -n, -A and -B.
    grep: {
      regex: anchor(raw`(?:\d{1,12}[:-]|(?<path>[\w./@~+-]{1,999}?)(?::\d{1,12}:|-\d{1,12}-|:))(?=${content})`),
      isOuter: true,
    },
    // talosctl logs, pdsh and clush.
    host: { regex: anchor(raw`(?!panic: )(?<host>[\w.:-]{1,253}): (?=${content})`), isOuter: true },
  } satisfies Record<string, LinePrefix>;
}
