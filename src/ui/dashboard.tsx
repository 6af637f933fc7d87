import { stripVTControlCharacters } from 'node:util';
import { Box, renderToString } from 'ink';
import { Fragment, type ReactElement } from 'react';
import type { PaneId } from '../model/view/view-options.ts';
import { selectTimeAxis, TimeAxis } from './charts/time-axis.tsx';
import { Pane } from './error-boundaries.tsx';
import { createPaneContext, type Frame } from './frame.ts';
import { DemoBanner } from './header/demo-banner.tsx';
import { Header, selectHeader } from './header/header.tsx';
import { Connecting, Status } from './header/status.tsx';
import { countFooterRows, hasFooter, type Layout } from './layout.ts';
import { Footer, selectFooter } from './panes/footer.tsx';
import type { OverlayProps } from './records.ts';
import { getOpenOverlay, panes } from './registry.ts';
import { gutter, type Stack } from './stacks.ts';
import { blankLine, Lines } from './widgets/lines.tsx';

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
  const { host, columns } = frame;
  if (frame.view === undefined && layout.overlay === 0) return <Connecting frame={frame} maxRows={frame.rows - 1} />;
  const area = (rows: number) => createPaneContext(frame, columns, rows);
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
      <PaneSlot id="members" frame={frame} columns={columns} rows={layout.table} />
      <Box flexDirection="column" marginTop={layout.tableGap} marginBottom={layout.alertsGap}>
        <PaneSlot id="advice" frame={frame} columns={columns} rows={layout.alerts} />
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
          <PaneSlot id={pane} frame={frame} columns={columns} rows={rows} />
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

type PaneSlotProps = FrameProps & { readonly id: PaneId; readonly columns: number; readonly rows: number };

function PaneSlot({ id, frame, columns, rows }: PaneSlotProps): ReactElement {
  const { host, needs, layout } = frame;
  const inputs = { id, host, charts: needs.charts, showsCharts: layout?.stacks.some(hasCharts) === true };
  return (
    <Pane name={panes[id].title} context={createPaneContext(frame, columns, rows)}>
      {(context) => panes[id].render(context, inputs)}
    </Pane>
  );
}

/** The open overlay. It is not memoized, because overlays also read from the host. */
function Overlay(props: OverlayProps): ReactElement | undefined {
  const open = getOpenOverlay(props.state);
  if (open === undefined) return undefined;
  const area = open.record.alwaysShowsRed ? { ...props, display: { ...props.display, showsRed: true } } : props;
  return <Lines area={area} lines={open.record.draw(props, open.overlay)} />;
}
