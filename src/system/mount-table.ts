/** A mounted file system, as a line of `/proc/PID/mountinfo` describes it. */
export type MountInfo = {
  /** The mount ID, which also appears in `/proc/PID/fdinfo`. */
  readonly id: string;
  /** For example `8:2`, or `0:42` if no single block device backs the mount. */
  readonly device: string;
  /** The mounted directory within the file system, which is `/` except for bind mounts. */
  readonly root: string;
  readonly mountPoint: string;
  readonly type: string;
  /** For example, `/dev/sda2`. */
  readonly source: string;
  readonly isReadOnly?: true | undefined;
  /** The writable layer of an overlay mount. */
  readonly upperDir?: string | undefined;
};

export const parseMounts = (text: string): readonly MountInfo[] =>
  text.split('\n').flatMap((line) => parseMount(line) ?? []);

function parseMount(line: string): MountInfo | undefined {
  // A variable number of optional fields precedes the dash.
  const [before = '', after] = line.split(' - ', 2);
  if (after === undefined) return undefined;
  const [id = '', , device = '', root = '', mountPoint = '', mountOptions = ''] = before.split(' ');
  const [type = '', source = '', options = ''] = after.split(' ');
  const upperDir = /(?:^|,)upperdir=([^,]+)/.exec(options)?.[1];
  return {
    id,
    device,
    root,
    mountPoint: unescapeOctal(mountPoint),
    type,
    source: unescapeOctal(source),
    isReadOnly: [mountOptions, options].some((list) => /^ro\b/.test(list)) || undefined,
    upperDir: upperDir && unescapeOctal(upperDir),
  };
}

/** The kernel escapes spaces and similar characters as octal. */
const unescapeOctal = (text: string) =>
  text.replace(/\\([0-7]{3})/g, (_, octal: string) => String.fromCharCode(Number.parseInt(octal, 8)));

/** Finds the mount that contains a path. A later mount hides an earlier one at the same mount point. */
export function findMountForPath(mounts: readonly MountInfo[], path: string): MountInfo | undefined {
  let found: MountInfo | undefined;
  for (const mount of mounts) {
    const { mountPoint } = mount;
    if (mountPoint.length < (found?.mountPoint.length ?? 0)) continue;
    const isBelow = path.startsWith(mountPoint) && (path[mountPoint.length] ?? '/') === '/';
    if (isBelow || mountPoint === '/') found = mount;
  }
  return found;
}
