import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { whyUnread } from '../../system/input/input-error.ts';
import { standardInput } from '../../system/input/open-file.ts';
import { type FoundLogs, fileSource, type LogSource } from './log-source.ts';

/** Somebody may name `/`. */
const mostNames = 20_000;
const deepest = 12;

/** The files that a person names, and those in the directories among them; each once, by whatever names. */
export function namedLogs(paths: readonly string[]): FoundLogs {
  const sources: LogSource[] = [];
  const gaps = new Set<string>();
  const seen = new Set<string>();
  let room = mostNames;
  const visit = (path: string, depth: number, named: string): void => {
    try {
      const stat = statSync(path, { bigint: true });
      const identity = `${stat.dev} ${stat.ino}`;
      if (seen.has(identity)) return;
      seen.add(identity);
      if (stat.isFile()) sources.push(fileSource(path, Number(stat.size), false));
      // A pipe that only lies in a directory may never end.
      else if (!stat.isDirectory()) sources.push(...(depth === 0 ? [fileSource(path, undefined, false)] : []));
      else
        for (const name of readdirSync(path).toSorted()) {
          room -= 1;
          if (room < 0 || depth >= deepest)
            return void gaps.add(`${named}: it contains too many files: pass a subdirectory`);
          visit(join(path, name), depth + 1, named);
        }
    } catch (error) {
      gaps.add(`${path}: ${whyUnread(error)}`);
    }
  };
  for (const path of new Set(paths))
    if (path !== standardInput) visit(path, 0, path);
    else if (isInputRead) gaps.add('standard input can only be read once: save it to a file and pass that');
    else {
      isInputRead = true;
      sources.push(fileSource(path, undefined, false));
    }
  return { sources, gaps: [...gaps] };
}

let isInputRead = false;
