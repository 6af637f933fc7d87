import { describe, expect, test } from 'vitest';
import { makeFakeHost } from '../../../lab/samples/screen-host.ts';
import { makeClusterView, makeMemberView } from '../../../lab/samples/views.ts';
import { renderScreenText } from '../../../src/ui/dashboard.tsx';
import type { Host } from '../../../src/ui/host.ts';
import { createScreen } from '../../../src/ui/screen.ts';
import { initialState } from '../../../src/ui/state.ts';
import { makeFakeMonitor } from '../fake-monitor.ts';

const config = { file: '/etc/etcdoc/config.yaml', hasView: false, color: 'auto', glyphs: 'auto' } as const;

/** Creates a screen, presses `keys`, and then presses V. */
function openSettings(keys: readonly string[], given: Partial<Host> = {}) {
  const copied: string[] = [];
  const copy = async (text: string) => {
    copied.push(text);
    return 'copied';
  };
  const { host } = makeFakeHost(makeFakeMonitor([makeClusterView([makeMemberView('cp-1')])]), {
    config,
    copy,
    ...given,
  });
  const screen = createScreen(host, {
    display: { glyphs: 'ascii', colors: 'none' },
    state: initialState,
    columns: 100,
    rows: 30,
    tools: { quit() {}, repaint() {}, suspend() {}, renderText: () => 'the screen' },
  });
  const press = (...more: readonly string[]) => {
    for (const key of more) screen.press(key);
    return renderScreenText(screen.frame());
  };
  return { text: press(...keys, 'V'), press, copied };
}

describe('V', () => {
  test('shows the changes and the file to save them in', () => {
    const { text, press } = openSettings(['I', 'H']);
    expect(text).toContain('\nAdd these lines to /etc/etcdoc/config.yaml to start etcdoc top with this view.');
    expect(text).toContain('\nview:\n  reverse: true\n  header: false\n\n');
    expect(press('esc')).not.toContain('view:');
  });

  test('says to remove an existing view', () => {
    const hasView = { config: { ...config, hasView: true } };
    expect(openSettings(['I'], hasView).text).toContain('config.yaml, replacing its view: section, to');
    expect(openSettings([], hasView).text).toContain('Remove view: from /etc/etcdoc/config.yaml to start');
  });

  test('shows the available settings if nothing changed', () => {
    const { text } = openSettings([]);
    expect(text).toContain('\nThis is the default view.');
    expect(text).toMatch(/\n#view:\n# {2}interval: 2 +# seconds between samples, at least 0\.5\n/);
  });

  test('lets y copy only these lines, even before the first sample', () => {
    const { press, copied } = openSettings(['I'], { monitor: makeFakeMonitor([]) });
    press('y');
    press('esc', 'y');
    expect(copied).toEqual(['view:\n  reverse: true']);
  });
});
