import { viewTimeMs } from '../../../lab/samples/views.ts';
import { buildMetricPages } from '../../../src/model/metrics/families.ts';
import type { ClusterSample } from '../../../src/model/sample/sample.ts';
import type { ClusterView } from '../../../src/model/view/view.ts';
import type { Host } from '../../../src/ui/host.ts';
import type { OverlayProps } from '../../../src/ui/records.ts';
import { getOpenOverlay } from '../../../src/ui/registry.ts';
import type { OverlayState } from '../../../src/ui/state.ts';
import { makeFakeMonitor } from '../fake-monitor.ts';
import { makePaneContext, makeSlowDiskView } from '../panes/fixtures.ts';

const failOnCall = () => {
  throw new Error('an overlay must not call this host method');
};

function makeOverlayHost(view: ClusterView, samples: readonly ClusterSample[] = [], changes: Partial<Host> = {}): Host {
  const monitor = {
    ...makeFakeMonitor([view]),
    oldest: 0,
    newest: samples.length - 1,
    sampleAt: (number: number) => samples[number],
  };
  return {
    monitor,
    subscribe: () => failOnCall,
    endpoints: [],
    mode: 'live',
    intervalSeconds: 2,
    now: () => viewTimeMs,
    setInterval: failOnCall,
    sampleNow: failOnCall,
    mark: failOnCall,
    watchServerLog: () => () => undefined,
    serverLog: () => ({ status: 'reading', lines: 0, messages: [], notes: [] }),
    watchReaders: () => () => undefined,
    readers: () => [],
    watchMetricPages: () => () => undefined,
    metricPages: () => buildMetricPages([], new Map(), []),
    actionsDisabledReason: undefined,
    runAction: failOnCall,
    writeSample: failOnCall,
    writeReport: failOnCall,
    copy: failOnCall,
    toggleRecording: failOnCall,
    recording: undefined,
    diagnostics: [
      {
        id: 'health',
        title: 'health',
        effect: 'read',
        needs: 'members',
        help: 'Reads a key on each member, serializable and linearizable.',
      },
      {
        id: 'hashkv',
        title: 'compare content',
        effect: 'read',
        needs: 'members',
        help: 'Asks each member to hash its content, which reads all of it.',
      },
      {
        id: 'defrag',
        title: 'defragment',
        effect: 'write',
        needs: 'members',
        help: 'Rewrites the database; the member serves nothing meanwhile.',
      },
    ],
    runDiagnostic: failOnCall,
    ...changes,
  };
}

export function makeOverlayProps(changes: Partial<OverlayProps> = {}): OverlayProps {
  const view = changes.view ?? makeSlowDiskView();
  return { ...makePaneContext({ view, columns: 80, rows: 24 }), host: makeOverlayHost(view), ...changes };
}

/** Draws an overlay through its record. */
export function drawOverlay(overlay: OverlayState, changes: Partial<OverlayProps> = {}) {
  const props = makeOverlayProps(changes);
  const state = { ...props.state, overlay };
  const open = getOpenOverlay(state);
  return open?.record.draw({ ...props, state }, open.overlay) ?? [];
}
