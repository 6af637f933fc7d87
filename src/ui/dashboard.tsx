import { stripVTControlCharacters } from 'node:util';
import { Box, renderToString } from 'ink';
import { Fragment, type ReactElement } from 'react';
import type { ReaderSource } from '../model/view/readers.ts';
import { blankView } from '../model/view/view.ts';
import { Chart } from './charts/chart.tsx';
import { selectTimeAxis, TimeAxis } from './charts/time-axis.tsx';
import { Pane } from './error-boundaries.tsx';
import { createPaneContext, type Frame } from './frame.ts';
import { DemoBanner } from './header/demo-banner.tsx';
import { Header, selectHeader } from './header/header.tsx';
import { Connecting, Status } from './header/status.tsx';
import { countFooterRows, hasFooter, type Layout } from './layout.ts';
import { Members, selectMembers } from './members/members.tsx';
import { Overlay } from './overlays/overlays.tsx';
import type { PaneContext } from './pane.ts';
import { Alerts, selectAlerts } from './panes/alerts.tsx';
import { Cluster, selectCluster } from './panes/cluster.tsx';
import { Endpoints, selectEndpoints } from './panes/endpoints.tsx';
import { Events, selectEvents } from './panes/events.tsx';
import { Footer, selectFooter } from './panes/footer.tsx';
import { Leaders, selectLeaders } from './panes/leaders.tsx';
import { MaintenancePane, selectMaintenance } from './panes/maintenance.tsx';
import { countReaderRows, Readers, selectReaders } from './panes/readers.tsx';
import { countWriterRows, selectWriters, Writers } from './panes/writers.tsx';
import { gutter, type Stack } from './stacks.ts';
import type { PaneId } from './state.ts';
import { blankLine } from './widgets/lines.tsx';

type FrameProps = { readonly frame: Frame };

/**
 * The whole screen. Each pane is memoized and its props are plain data, so it renders only when that data changes. No
 * Box has a width, because Ink would keep using the old one after a resize.
 */
export function Dashboard({ frame }: FrameProps): ReactElement {
  if (frame.host.getDemoCaption === undefined) return <Panes frame={frame} />;
  return (
    <Box flexDirection="column">
      <DemoBanner frame={frame} />
      <Panes frame={frame} />
    </Box>
  );
}

/** Returns the screen as text, for files and the clipboard. */
export function renderScreenText(frame: Frame): string {
  const drawn = renderToString(<Dashboard frame={frame} />, { columns: frame.columns });
  return stripVTControlCharacters(drawn).replace(/ +$/gm, '');
}

function Panes({ frame }: FrameProps): ReactElement {
  const { layout, columns, rows } = frame;
  if (!hasFooter(columns, rows)) return <Status frame={frame} rows={rows} />;
  return (
    <Box flexDirection="column" height={rows} overflow="hidden">
      <Box flexDirection="column" flexGrow={1}>
        {layout === undefined ? (
          <Status frame={frame} rows={rows - countFooterRows(frame.state, columns)} />
        ) : (
          <Body frame={frame} layout={layout} />
        )}
      </Box>
      <Footer {...selectFooter(frame)} />
    </Box>
  );
}

function Body({ frame, layout }: FrameProps & { readonly layout: Layout }): ReactElement {
  const { host, columns, view = blankView } = frame;
  if (frame.view === undefined && layout.overlay === 0) return <Connecting frame={frame} maxRows={frame.rows - 1} />;
  const area = (rows: number) => createPaneContext(frame, columns, rows);
  const showsCharts = layout.stacks.some(hasCharts);
  return (
    <>
      <Pane name="header" context={area(layout.header)}>
        {(context) =>
          frame.view ? (
            <Header {...selectHeader(context, frame.facts)} />
          ) : (
            <Connecting frame={frame} maxRows={layout.header} />
          )
        }
      </Pane>
      <Pane name="members" context={area(layout.table)}>
        {(context) =>
          view.members.length > 0 ? (
            <Members {...selectMembers(context)} />
          ) : (
            <Endpoints {...selectEndpoints(context, host)} />
          )
        }
      </Pane>
      <Box flexDirection="column" marginTop={layout.tableGap} marginBottom={layout.alertsGap}>
        <Pane name="alerts" context={area(layout.alerts)}>
          {(context) => <Alerts {...selectAlerts(context, !showsCharts)} />}
        </Pane>
        <Pane name={frame.state.overlay.kind} context={area(layout.overlay)}>
          {(context) => <Overlay {...context} host={host} />}
        </Pane>
      </Box>
      <Box columnGap={gutter}>
        {layout.stacks.map((stack) => (
          <PaneStack key={stack === layout.stacks.at(-1) ? 'lists' : 'charts'} frame={frame} stack={stack} />
        ))}
      </Box>
    </>
  );
}

const hasCharts = ({ slots }: Stack): boolean => slots.some(({ hasAxis }) => hasAxis);

function PaneStack({ frame, stack: { columns, slots } }: FrameProps & { readonly stack: Stack }): ReactElement {
  return (
    <Box flexDirection="column" flexShrink={0}>
      {slots.map(({ pane, rows, hasAxis }, index) => (
        <Fragment key={pane}>
          {index > 0 && blankLine}
          <Pane name={pane} context={createPaneContext(frame, columns, rows)}>
            {(context) => renderPane(pane, context, frame)}
          </Pane>
          {hasAxis && (
            <Pane name="time axis" context={createPaneContext(frame, columns, 1)}>
              {(context) => <TimeAxis {...selectTimeAxis(context)} />}
            </Pane>
          )}
        </Fragment>
      ))}
    </Box>
  );
}

function renderPane(pane: PaneId, context: PaneContext, { needs, figures, host }: Frame): ReactElement | undefined {
  switch (pane) {
    case 'cluster':
      return <Cluster {...selectCluster(context, figures)} />;
    case 'events':
      return <Events {...selectEvents(context)} />;
    case 'writers':
      return context.state.zoomed ? (
        renderWritersAndReaders(context, host.readers())
      ) : (
        <Writers {...selectWriters(context)} />
      );
    case 'may':
      return <MaintenancePane {...selectMaintenance(context)} />;
    case 'leaders':
      return <Leaders {...selectLeaders(context)} />;
    default: {
      const placed = needs.charts.find((chart) => chart.pane === pane);
      return placed && <Chart context={context} placed={placed} />;
    }
  }
}

/** Each list gets half of the rows, and those that the other one does not need. */
function renderWritersAndReaders(context: PaneContext, sources: readonly ReaderSource[]): ReactElement {
  const { rows } = context;
  const readerRows = Math.min(
    countReaderRows(sources),
    Math.max(Math.ceil(rows / 2), rows - 1 - countWriterRows(context)),
  );
  if (sources.length === 0 || rows < minRowsForReaders) return <Writers {...selectWriters(context)} />;
  return (
    <>
      <Writers {...selectWriters({ ...context, rows: Math.min(countWriterRows(context), rows - 1 - readerRows) })} />
      {blankLine}
      <Readers {...selectReaders({ ...context, rows: readerRows }, sources)} />
    </>
  );
}

const minRowsForReaders = 8;
