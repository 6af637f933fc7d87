import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { makeDaemonState, zeroTotals } from '../../../lab/samples/daemon-states.ts';
import { eventually } from '../../../lab/wait.ts';
import { metricIds } from '../../../src/model/metrics/registry.ts';
import { toExportedName } from '../../../src/report/metrics/view-families.ts';
import { openTestListener } from './listeners.ts';
import { startPrometheus } from './prometheus-server.ts';
import { readRecordedViews } from './recorded-views.ts';

test("Prometheus scrapes the model's values and has no series for a removed member", async () => {
  const view = (await readRecordedViews('slow-disk')).at(-1);
  if (!view) throw new Error('a recording has a last view');
  const [kept, down, vanished] = view.members;
  if (!kept || !down || !vanished) throw new Error('three members are recorded');
  const directory = mkdtempSync(join(tmpdir(), 'etcdoc-token-'));
  const tokenFile = join(directory, 'token');
  writeFileSync(tokenFile, 'a-token\n');
  const daemonState = makeDaemonState(view, { totals: { ...zeroTotals, samples: 41 } });
  const { port } = await openTestListener(daemonState, { tokenFile });
  const prometheus = await startPrometheus(`127.0.0.1:${port}`, [
    `authorization: { credentials_file: '${tokenFile}' }`,
  ]);
  try {
    const queryValue = async (promql: string) => (await prometheus.query(promql))[0]?.value;
    await eventually(async () => (await queryValue('up{job="etcdoc"}')) === 1, { label: 'a scrape' });

    const held = await prometheus.query('{__name__=~"etcdoc_.+"}');
    let compared = 0;
    for (const member of view.members) {
      for (const id of metricIds) {
        const found = held.filter(
          ({ labels }) => labels.__name__ === toExportedName(id) && labels.member_id === member.id,
        );
        const { value } = member.readings[id];
        expect(
          found.map((series) => series.value),
          `${id} of ${member.label}`,
        ).toEqual(value === undefined ? [] : [value]);
        compared += found.length;
      }
    }
    expect(compared).toBeGreaterThan(80);
    expect(await queryValue('etcdoc_quorum_healthy_voters')).toBe(view.quorum.healthy);
    expect(await queryValue('etcdoc_samples_total')).toBe(41);
    expect(await queryValue('sum(etcdoc_alert_active)')).toBe(daemonState.firing.length);
    expect(await queryValue('sum(etcdoc_cause_active{cause="slow-disk"})')).toBe(1);
    // Prometheus requests OpenMetrics, in which the family name of a counter has no _total suffix.
    const metadata = await prometheus.get('/api/v1/targets/metadata?metric=etcdoc_samples');
    expect(metadata).toMatchObject([{ type: 'counter', help: 'Samples taken.' }]);

    daemonState.view = {
      ...view,
      members: [kept, { ...down, access: 'down' }],
    };
    await eventually(async () => (await queryValue(`etcdoc_up{member_id="${down.id}"}`)) === 0, {
      label: 'a new scrape',
    });
    expect(await prometheus.query(`etcdoc_up{member_id="${vanished.id}"}`)).toEqual([]);
    const gone = await prometheus.query(
      `{__name__=~"etcdoc_(db|wal|raft|uptime).+", member_id!="", member_id!="${kept.id}"}`,
    );
    expect(gone).toEqual([]);
    expect(await queryValue(`etcdoc_db_size_bytes{member_id="${kept.id}"}`)).toBe(kept.readings.dbSizeBytes.value);
  } finally {
    await prometheus.end();
    rmSync(directory, { recursive: true });
  }
});
