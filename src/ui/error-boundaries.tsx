import { useApp } from 'ink';
import { Component, type ReactElement, type ReactNode } from 'react';
import { errorMessage } from '../text/errors.ts';
import type { PaneContext } from './pane.ts';
import { Lines } from './widgets/lines.tsx';
import { row, sanitize, span } from './widgets/row.ts';

type PaneProps = {
  readonly name: string;
  readonly context: PaneContext;
  readonly children: (context: PaneContext) => ReactNode;
};

type PaneState = { readonly context?: PaneContext; readonly error?: string | undefined };

/** Renders a pane if it has rows. A pane that throws shows the error in its area and is retried on the next frame. */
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
    const text = sanitize(`${name} cannot be shown: ${error}`, context.display);
    return <Lines area={context} lines={[row(context.columns, [span(text, 'critical')])]} />;
  }
}

/** A boundary catches only errors of its descendants, so the props are selected here. */
const Content = ({ context, children }: PaneProps): ReactNode => children(context);

/** Exits with the error. Ink would first print a source excerpt, which in a bundle is one very long line. */
export function ScreenBoundary({ children }: { readonly children: ReactNode }): ReactElement {
  const { exit } = useApp();
  return <Boundary onError={exit}>{children}</Boundary>;
}

type BoundaryProps = { readonly onError: (error: Error) => void; readonly children: ReactNode };

class Boundary extends Component<BoundaryProps, { readonly hasError: boolean }> {
  override state = { hasError: false };

  static getDerivedStateFromError(): { readonly hasError: boolean } {
    return { hasError: true };
  }

  override componentDidCatch(error: unknown): void {
    this.props.onError(error instanceof Error ? error : new Error(String(error)));
  }

  override render(): ReactNode {
    return this.state.hasError ? null : this.props.children;
  }
}
