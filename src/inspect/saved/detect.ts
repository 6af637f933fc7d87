import { hasSavedOutput } from '../../collector/etcd-files/saved-output.ts';

/** `name` is a path or an `InputFile` name, such as `etcd/alarmlist in bundle.tar.gz`. */
export type SavedText = { readonly name: string; readonly text: string };

/** Whether a file is worth parsing as saved output. `head` is its decoded start, ideally 64 KiB. */
export const isLikelySavedOutput = (head: string, name: string): boolean =>
  hasSavedOutput(head) || hasCommandName(name) || (/metrics/i.test(getFileName(name)) && head.startsWith('# HELP '));

/** Collectors name a file after its command. Only the name identifies an empty list or a failed command. */
export const hasCommandName = (name: string): boolean =>
  /(?:endpoint[-_]?(?:status|health)|(?:member|alarm)[-_]?list)(?:\.(?:txt|json|out))?(?: in |$)/i.test(name);

export const hasAlarmListName = (name: string): boolean =>
  /alarm(?:s|[-_]?list)?(?:\.(?:txt|json|out))?(?: in |$)/i.test(name);

/** Identifies the folder of a file, including the archive that contains it. */
export const getFolderKey = (name: string): string => name.replace(getFileName(name), '');

const getFileName = (name: string): string => name.split(' in ', 1)[0]?.split('/').at(-1) ?? '';
