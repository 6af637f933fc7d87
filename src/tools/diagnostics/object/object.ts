import { diagnosticArguments } from '../../../model/core/diagnostic.ts';
import { createProgress } from '../../../system/progress.ts';
import { runInSlices } from '../../../system/slices.ts';
import {
  type Conclusion,
  concludeUnknown,
  type Diagnostic,
  type DiagnosticContext,
  type DiagnosticWithArgument,
} from '../diagnostic.ts';
import { addDoubt, callAnyMember } from '../member-calls.ts';
import type { ObjectData } from './conclusion.ts';
import type { StoredKey } from './etcdctl-output.ts';
import { createDatabaseSource, createEtcdctlSource, type ObjectSource } from './source.ts';

const entry = {
  id: 'object',
  title: 'Stored Kubernetes object',
  summary: 'show who owns and who changed a Kubernetes object',
  effect: 'read',
  needs: 'members',
  argument: diagnosticArguments.object,
  help: 'Reads one key and shows as YAML who owns the object and who changed it when. Use - to read the output of etcdctl get, or --file to read a snapshot. --show-value prints the whole object, except for Secrets. --encode converts it back to its stored form.',
  flags: ['--file', '--show-value', '--encode', '--encoding'],
  examples: [
    ['Show who changed a pod', 'etcdoc diagnose object /registry/pods/shop/web-1'],
    ['Print it from a snapshot', 'etcdoc diagnose object /registry/pods/shop/web-1 --file backup.db --show-value'],
  ],
} as const;

export const objectDiagnostic: DiagnosticWithArgument<ObjectData> = {
  ...entry,
  create: (key, { showValue, file }) => {
    if (key === '-') return diagnoseOfflineObject(createEtcdctlSource(file), key, showValue);
    if (file === undefined) return diagnoseLiveObject(key, showValue);
    return diagnoseOfflineObject(createDatabaseSource(file, key), key, showValue);
  },
};

/** Needs no connection to etcd. */
export const diagnoseOfflineObject = (
  source: ObjectSource,
  key: string,
  showValue: boolean,
): Diagnostic<ObjectData> => ({
  ...entry,
  needs: 'nothing',
  async run({ signal }) {
    const problems: string[] = [];
    const stored = await source(signal, (problem) => problems.push(problem));
    if (signal.aborted) return undefined;
    const conclusion = await conclude(key, stored, showValue, signal);
    if (problems.length === 0) return conclusion;
    const level = conclusion.level === 'critical' ? 'critical' : 'unknown';
    return { ...conclusion, level, headline: [conclusion.headline, ...problems].join('; ') };
  },
});

const diagnoseLiveObject = (key: string, showValue: boolean): Diagnostic<ObjectData> => ({
  ...entry,
  async *run(context: DiagnosticContext) {
    const { client, deadlineMs, signal } = context;
    const { stored, doubt } = yield* callAnyMember(context, async function* ({ id, label }, memberDoubt) {
      yield createProgress(0, 1, `reading from ${label}`);
      return { stored: await client(id).get(Buffer.from(key), deadlineMs, signal), doubt: memberDoubt };
    });
    if (signal.aborted) return undefined;
    return addDoubt(await conclude(key, stored ? [{ ...stored, key }] : [], showValue, signal), doubt);
  },
});

async function conclude(
  key: string,
  stored: readonly StoredKey[],
  showValue: boolean,
  signal: AbortSignal,
): Promise<Conclusion<ObjectData>> {
  if (stored.length === 0) {
    const hint = key.startsWith('/') ? '' : '; Kubernetes keys start with /registry/';
    return concludeUnknown(key === '-' ? 'etcdctl found no key' : `key ${key} does not exist${hint}`);
  }
  // Loaded lazily, because only this diagnostic needs the Kubernetes definitions, YAML and CBOR.
  const { concludeObjects, reportObject } = await import('./conclusion.ts');
  function* reportAll() {
    const reports = [];
    for (const storedKey of stored) {
      reports.push(reportObject(storedKey, showValue));
      yield;
    }
    return reports;
  }
  try {
    return concludeObjects(await runInSlices(reportAll(), () => signal.throwIfAborted()));
  } catch (error) {
    if (!(error instanceof RangeError)) throw error;
    return concludeUnknown('the object is nested too deeply to show; remove --show-value to see its metadata');
  }
}
