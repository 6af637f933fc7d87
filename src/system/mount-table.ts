/** A mounted file system, as a line of `/proc/PID/mountinfo` describes it. */
export type Mount = {
  /** The number of the mount, which `/proc/PID/fdinfo` names, too. */
  readonly id: string;
  /** `8:2`; `0:42` where no single block device is behind it. */
  readonly device: string;
  /** The directory of the file system that is mounted: `/`, except for a bind mount. */
  readonly root: string;
  readonly point: string;
  readonly type: string;
  /** What is mounted: `/dev/sda2`. */
  readonly source: string;
  /** Overlay: the directory that takes what is written. */
  readonly upper?: string | undefined;
};

/** The mounts in the text of a `mountinfo` file. */
export const parseMounts = (text: string): readonly Mount[] =>
  text.split('\n').flatMap((line) => readMount(line) ?? []);

function readMount(line: string): Mount | undefined {
  // A number of optional fields stands before the dash.
  const [before = '', after] = line.split(' - ', 2);
  if (after === undefined) return undefined;
  const [id = '', , device = '', root = '', point = ''] = before.split(' ');
  const [type = '', source = '', options = ''] = after.split(' ');
  const upper = /(?:^|,)upperdir=([^,]+)/.exec(options)?.[1];
  return {
    id,
    device,
    root,
    point: unescaped(point),
    type,
    source: unescaped(source),
    upper: upper && unescaped(upper),
  };
}

/** Spaces and the like stand as octal numbers. */
const unescaped = (text: string) =>
  text.replace(/\\([0-7]{3})/g, (_, octal: string) => String.fromCharCode(Number.parseInt(octal, 8)));

/** The mount in which a path lies. Of two at one place the later one covers the other. */
export function mountAt(mounts: readonly Mount[], path: string): Mount | undefined {
  const holds = ({ point }: Mount) => point === '/' || path === point || path.startsWith(`${point}/`);
  return mounts
    .filter(holds)
    .toSorted((a, b) => a.point.length - b.point.length)
    .at(-1);
}
