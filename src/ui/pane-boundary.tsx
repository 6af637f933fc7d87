import { Component, type ReactNode } from 'react';
import { errorMessage } from '../text/errors.ts';
import type { PaneContext } from './pane.ts';
import { Lines } from './widgets/lines.tsx';
import { foreign, row, span } from './widgets/row.ts';

type PaneProps = {
  readonly name: string;
  readonly context: PaneContext;
  readonly children: (context: PaneContext) => ReactNode;
};

type PaneState = { readonly context?: PaneContext; readonly error?: string | undefined };

/** Renders a pane if it has any rows. A pane that throws shows the error in its own area, and is tried again on the next frame. */
export class Pane extends Component<PaneProps, PaneState> {
  override state: PaneState = {};

  static getDerivedStateFromProps({ context }: PaneProps, state: PaneState): PaneState | null {
    return context === state.context ? null : { context, error: undefined };
  }

  static getDerivedStateFromError(error: unknown): PaneState {
    return { error: errorMessage(error) };
  }

  override render(): ReactNode {
    const { name, context } = this.props;
    const { error } = this.state;
    if (context.rows <= 0) return null;
    if (error === undefined) return <Content {...this.props} />;
    const text = foreign(`${name} cannot be shown: ${error}`, context.look);
    return <Lines area={context} lines={[row(context.columns, [span(text, 'critical')])]} />;
  }
}

/** A boundary catches only errors of its descendants, so the props are selected here. */
const Content = ({ context, children }: PaneProps): ReactNode => children(context);
