import { metricIds, metricRegistry } from '../../src/model/metrics/registry.ts';
import type { ExportedFamily } from '../../src/report/metrics/metric-family.ts';
import { toExportedName } from '../../src/report/metrics/view-families.ts';
import { collectExportedFamilies } from './exported-families.ts';
import { code, codeList, type PageBlocks, renderTable, toMarkdown } from './markdown.ts';
import { renderLevels } from './thresholds.ts';

export const metricBlocks: PageBlocks = {
  members: () =>
    renderTable(
      ['Metric', 'Exported as', 'Warning', 'Critical', 'Description'],
      metricIds.map((id) => {
        const { levels, unit, help, sinceVersion } = metricRegistry[id];
        const since = sinceVersion === undefined ? '' : ` Since etcd ${sinceVersion}.`;
        return [code(id), code(toExportedName(id)), ...renderLevels(levels, unit), toMarkdown(help + since)];
      }),
    ),
  cluster: async () => {
    const memberNames = metricIds.map(toExportedName);
    return renderFamilies((await collectExportedFamilies()).cluster.filter(({ name }) => !memberNames.includes(name)));
  },
  daemon: async () => renderFamilies((await collectExportedFamilies()).daemon.filter((family) => !isLegacy(family))),
  legacy: async () => renderFamilies((await collectExportedFamilies()).daemon.filter(isLegacy)),
};

const isLegacy = ({ name }: ExportedFamily): boolean => name.startsWith('etcd_reliability_');

const renderLabels = ({ series }: ExportedFamily): string =>
  codeList([...new Set(series.flatMap(({ labels }) => Object.keys(labels)))]) || 'none';

const renderFamilies = (families: readonly ExportedFamily[]): string =>
  renderTable(
    ['Families', 'Labels'],
    [...Map.groupBy(families, renderLabels)].map(([labels, same]) => [codeList(same.map(({ name }) => name)), labels]),
  );
