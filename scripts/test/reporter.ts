import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import type { Reporter, TestCase, TestModule } from 'vitest/node';
import { type FileResult, formatCost } from './summary.ts';

/** Prints a line per finished test file, and writes all results to the path in ETCDOC_TEST_REPORT. */
export default class FileResultReporter implements Reporter {
  onTestModuleEnd(module: TestModule): void {
    console.log(`${module.state().padEnd(7)} ${formatCost(toFileResult(module))}`);
  }

  onTestRunEnd(modules: readonly TestModule[]): void {
    const path = process.env.ETCDOC_TEST_REPORT;
    if (path === undefined) return;
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, JSON.stringify(modules.map(toFileResult)));
  }
}

function toFileResult(module: TestModule): FileResult {
  // The summary is often all that is kept of a CI run, so it has the start of each error.
  const describeFailure = (name: string, errors: readonly { message: string }[] = []) =>
    `${name}: ${(errors[0]?.message ?? '').replaceAll(/\s+/g, ' ').slice(0, 600)}`;
  const failedTests = Array.from(module.children.allTests('failed'), (test) =>
    describeFailure(test.fullName, test.result().errors),
  );
  // A file can also fail while it loads or in a hook. Vitest reports the tests after a failed hook as skipped.
  const failedHooks = [module, ...module.children.allSuites()]
    .filter((suite) => suite.errors().length > 0)
    .map((suite) => describeFailure(`${'fullName' in suite ? suite.fullName : ''} (outside a test)`, suite.errors()));
  const failed = [...failedTests, ...failedHooks];
  if (module.state() === 'failed' && failed.length === 0) failed.push('(outside a test)');
  const tests = Array.from(module.children.allTests());
  return {
    project: module.project.name,
    file: module.relativeModuleId,
    seconds: module.diagnostic().duration / 1000,
    cpuSeconds: module.meta().cpuSeconds ?? 0,
    passed: Array.from(module.children.allTests('passed')).length,
    failed,
    skipped: Array.from(module.children.allTests('skipped'), (test) => ({
      name: test.fullName,
      reason: findSkipReason(test),
    })),
    canRetry: tests.length > 0 && !tests.some(({ tags }) => tags.includes('safety')),
  };
}

/** A test gives its reason when it is declared (test/skips.ts), or while it runs. */
function findSkipReason(test: TestCase): string | undefined {
  const result = test.result();
  return test.meta().skipReason ?? (result.state === 'skipped' ? result.note : undefined);
}
